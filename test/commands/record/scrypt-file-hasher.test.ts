import { expect, test } from 'vitest'
import { SCRYPT_FILE_HASHER as hasher } from '../../../commands/record/scrypt-file-hasher.ts'

/** Version 2 of scrypt-kdf has made this hash. */
const HASH =
  'c2NyeXB0AAQAAAAIAAAAAXjK5ezpu+GwovQJVicsD5d+J38VHE0Y8A8xKZIW5aBShqnbNq69I9A4MHStBlf5AqHrPiK1HAeXBlC4KqMe3GkjpnA/hffH1bTs7kG3Bt+p'

test('a hash of scrypt-kdf matches only its password, and can be made for another', async () => {
  expect(hasher.recognises(HASH)).toBe(true)
  expect(await hasher.matches(HASH, 'of the tests')).toBe(true)
  expect(await hasher.matches(HASH, 'another')).toBe(false)
  expect(await hasher.matches(await hasher.rehash(HASH, 'another'), 'another')).toBe(true)
})

test('a hash with impossible parameters matches nothing', async () => {
  expect(await hasher.matches(`c2NyeXB0${'/'.repeat(120)}`, 'another')).toBe(false)
})
