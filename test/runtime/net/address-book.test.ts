import { describe, expect, test } from 'vitest'
import { AddressBook } from '../../../runtime/net/addresses/address-book.ts'
import { formatAddress, numericHost, parseAddress } from '../../../runtime/net/addresses/address-text.ts'

describe('an address', () => {
  test.each([
    ['127.0.0.1:7001', { host: '127.0.0.1', port: 7001 }],
    ['[::1]:0', { host: '::1', port: 0 }],
    ['node-3.example:65535', { host: 'node-3.example', port: 65_535 }],
  ])('%s round-trips through parsing and formatting', (text, address) => {
    expect(parseAddress(text)).toEqual(address)
    expect(formatAddress(address)).toBe(text)
  })

  test.each(['', '7001', ':7001', '::1:7001', 'host:', 'host:70000', 'host:1e3', '[host]:1', 'a b:1'])(
    '"%s" is rejected with examples of valid addresses',
    (text) => {
      expect(() => parseAddress(text)).toThrow(
        'is not a valid address. Use 127.0.0.1:7001, [::1]:7001 or node.example:7001',
      )
    },
  )

  test('is converted from IPv4-mapped IPv6 to IPv4', () => {
    expect([numericHost('::ffff:10.0.0.7'), numericHost('::1')]).toEqual(['10.0.0.7', '::1'])
  })
})

describe('an address book', () => {
  test('recognizes peers by address and port, resolving host names', async () => {
    const book = new AddressBook({ n1: { host: '10.0.0.1', port: 7 }, n2: { host: 'localhost', port: 8 } }, 10)
    await book.ready()
    expect([
      book.isFrom('n1', { host: '10.0.0.1', port: 7 }, 'datagram'),
      book.isFrom('n1', { host: '10.0.0.1', port: 50_000 }, 'stream'),
    ]).toEqual([true, true])
    expect([
      book.isFrom('n1', { host: '10.0.0.1', port: 9 }, 'datagram'),
      book.isFrom('n1', { host: '10.0.0.2', port: 50_000 }, 'stream'),
      book.isFrom('n3', { host: '10.0.0.1', port: 50_000 }, 'stream'),
    ]).toEqual([false, false, false])
    expect(
      book.isFrom('n2', { host: '127.0.0.1', port: 8 }, 'datagram') ||
        book.isFrom('n2', { host: '::1', port: 8 }, 'datagram'),
    ).toBe(true)
  })

  test('learns the addresses of non-peers and evicts the least recently seen, but never a peer', () => {
    const book = new AddressBook({ n1: { host: '10.0.0.1', port: 7 } }, 2)
    for (const id of ['c1', 'c2', 'c1', 'c3']) book.learn(id, { host: '127.0.0.1', port: 1 })
    expect(['n1', 'c1', 'c2', 'c3'].map((id) => book.addressOf(id)?.host)).toEqual([
      '10.0.0.1',
      '127.0.0.1',
      undefined,
      '127.0.0.1',
    ])
    book.introduce('c1', { host: '10.0.0.9', port: 3 })
    expect([book.isPeer('c1'), book.addressOf('c1')?.host]).toEqual([true, '10.0.0.9'])
  })

  test('derives an address from a node id once the node is introduced', () => {
    const book = new AddressBook({}, 10, (id) => (id.startsWith('at ') ? { host: '10.0.0.9', port: 9 } : undefined))
    for (const id of ['at nine', 'nowhere']) {
      expect(book.isPeer(id)).toBe(false)
      book.introduce(id)
    }
    expect([
      book.isPeer('at nine'),
      book.isFrom('at nine', { host: '10.0.0.9', port: 9 }, 'datagram'),
      book.isPeer('nowhere'),
    ]).toEqual([true, true, false])
  })
})
