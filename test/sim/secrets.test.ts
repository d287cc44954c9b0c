import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Secrets } from '../../reports/activity/secrets.ts'
import { isSecretName, markedCredentialsIn, namedValuesIn, providerKeysIn } from '../../sim/secrets/policy.ts'

test.each([
  'password_reset_code',
  'recoveryCodes',
  'encryption_key',
  'api_keys',
  'X-Auth-Token',
  'smtp.pass',
  'PASSWORD',
])('%s names a credential', (name) => expect(isSecretName(name)).toBe(true))

test.each(['key', 'password_policy', 'max_tokens', 'country_code', 'compass', 'author', 'Idempotency-Key'])(
  '%s does not name a credential',
  (name) => expect(isSecretName(name)).toBe(false),
)

test.each([
  '{"password_reset_code":"Zq7planted9value"}',
  "UPDATE users SET password_reset_code = 'Zq7planted9value'",
  'see "https://a.example/?a=1&user%5Btoken%5D=Zq7planted9value"',
  '<login><password>Zq7planted9value</password></login>',
  `paid with ${'sk_live_'}Zq7planted9value`,
])('a report masks the credential in %s', (text) => {
  expect(new Secrets().redact(text)).toContain('[secret-1]')
  expect(new Secrets().redact(text)).not.toContain('planted')
})

test('a report masks what a message has named, wherever it is quoted, but no ordinary word', () => {
  const secrets = new Secrets()
  secrets.learn([['set-cookie', 'a=Zq7first9value; Path=/orders1']], {
    user: { password: 'password', tokens: 5, api_keys: ['Zq7second9value'] },
  })
  expect(secrets.redact('Zq7first9value Zq7second9value /orders1 /password')).toBe(
    '[secret-1] [secret-2] /orders1 /password',
  )
})

test('each credential that is found in any text is at its position', async () => {
  const pieces = fc.constantFrom(
    'token',
    'password',
    '"',
    "'",
    '\\',
    ':',
    '=',
    ' ',
    '<',
    '>',
    '/',
    '@',
    '://',
    'Bearer ',
    'ghp_',
    'a1B2c3D4e5F6',
    '\r\n',
  )
  const property = fc.property(fc.string({ unit: pieces, maxLength: 30, size: 'max' }), (text) => {
    for (const { value, at } of [...namedValuesIn(text), ...markedCredentialsIn(text), ...providerKeysIn(text)])
      expect(text.slice(at, at + value.length)).toBe(value)
  })
  await fc.assert(property, { seed: 1, numRuns: 500 })
})
