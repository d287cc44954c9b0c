import { expect, test } from 'vitest'
import { StepSecrets } from '../../../service-checks/script/step-secrets.ts'

const SECRET = 'leaked-credential'
const BODY = JSON.stringify({ note: 'x'.repeat(5000), apiKey: SECRET })
const HEAD = `POST /pay HTTP/1.1\r\ncontent-length: ${BODY.length}\r\n\r\n`
const CHUNKED_HEAD = 'POST /pay HTTP/1.1\r\ntransfer-encoding: chunked\r\n'
const chunkOf = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n`

function maskAfter(writes: readonly string[], plannedStep = ''): string {
  const secrets = new StepSecrets()
  const connection = {}
  secrets.expect(plannedStep)
  for (const text of writes) secrets.learn(connection, Buffer.from(text))
  return secrets.mask(`GET /keys/${SECRET}`)
}

test.each([
  ['at the end of a long body', [HEAD + BODY]],
  ['in a body that is written after its head', [HEAD, BODY]],
  ['across two chunks', [`${CHUNKED_HEAD}\r\n`, ...[BODY.slice(0, -8), BODY.slice(-8), ''].map(chunkOf)]],
  ['in the head of an unfinished request', [`${CHUNKED_HEAD}x-api-key: ${SECRET}\r\n\r\n`]],
])('a credential %s is masked', (_, writes) => {
  expect(maskAfter(writes)).toBe('GET /keys/[secret]')
})

test('a value that is not named as a credential stays', () => {
  expect(maskAfter([HEAD + BODY.replace('apiKey', 'street')])).toContain(SECRET)
})

test('a step keeps the name that an older token has for it', () => {
  expect(maskAfter([HEAD + BODY], `api>bank GET /keys/${SECRET}`)).toContain(SECRET)
})
