import { describe, expect, test } from 'vitest'
import { addressOfUrl, parseNodeUrl } from '../../../runtime/net/addresses/node-url.ts'

describe('the URL of a node', () => {
  test.each([
    ['http://127.0.0.1:8080', 'http://127.0.0.1:8080', { host: '127.0.0.1', port: 8080 }],
    ['HTTP://Node.Example:8080/', 'http://node.example:8080', { host: 'node.example', port: 8080 }],
    ['http://node.example', 'http://node.example:80', { host: 'node.example', port: 80 }],
    ['http://[::1]:8080', 'http://[::1]:8080', { host: '::1', port: 8080 }],
    ['https://node.example', 'https://node.example:443', { host: 'node.example', port: 443 }],
  ] as const)('%s is normalized and yields its address', (text, written, address) => {
    expect(parseNodeUrl(text, text.startsWith('https') ? 'https' : 'http')).toBe(written)
    expect(addressOfUrl(written)).toEqual(address)
  })

  test.each(['', '8080', '127.0.0.1:8080', 'http://a:1/path', 'http://a:1/?q', 'http://me@a:1', 'http://a:0'])(
    '"%s" is rejected with an example of a valid URL',
    (text) => {
      expect(() => parseNodeUrl(text)).toThrow('is not a valid node URL. Use the form http://127.0.0.1:8080')
      expect(addressOfUrl(text)).toBeUndefined()
    },
  )

  test('is rejected if it has the wrong scheme', () => {
    expect(() => parseNodeUrl('https://a:1')).toThrow('is not a valid node URL. Use the form http://127.0.0.1:8080')
    expect(() => parseNodeUrl('http://a:1', 'https')).toThrow(
      'is not a valid node URL. Use the form https://127.0.0.1:8080',
    )
  })

  test('is rejected if it is longer than 64 characters', () => {
    expect(() => parseNodeUrl(`http://${'a'.repeat(53)}:8080`)).toThrow('at most 64 characters')
  })
})
