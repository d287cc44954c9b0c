// Counts the hashes that have their full cost. Each request also verifies its new hash and one of the tests.
import assert from 'node:assert'
import { pbkdf2Sync, randomBytes, scrypt } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { after, test } from 'node:test'
import { promisify } from 'node:util'
import { query, route, start } from '../kit.mjs'

const selfDescribing = (hash, verify, fullCost) => ({ hash, verify, isFull: (stored) => stored.includes(fullCost) })
const withBcrypt = ({ hash, compare }) => selfDescribing((password) => hash(password, 6), compare, '$06$')
const withArgon2 = ({ hash, verify }) =>
  selfDescribing(
    (password) => hash(password, { memoryCost: 4096 }),
    (password, stored) => verify(stored, password),
    'm=4096',
  )

function withSalt(derive) {
  const hash = async (password, salt = randomBytes(16).toString('hex')) =>
    `${salt}:${Buffer.from(await derive(password, salt)).toString('hex')}`
  const verify = async (password, stored) => (await hash(password, stored.split(':')[0])) === stored
  return { hash, verify, isFull: (stored) => verify('right', stored) }
}

const METHODS = {
  bcrypt: withBcrypt((await import('bcrypt')).default),
  bcryptjs: withBcrypt(await import('bcryptjs')),
  argon2: withArgon2(await import('argon2')),
  scrypt: withSalt((password, salt) => promisify(scrypt)(password, salt, 32, { N: 1024 })),
  pbkdf2: withSalt((password, salt) => pbkdf2Sync(password, salt, 1000, 32, 'sha256')),
}
for (const method of Object.values(METHODS)) Object.assign(method, { made: [], first: await method.hash('right') })

route('POST /accounts', async () => {
  for (const { hash, verify, made, first } of Object.values(METHODS)) {
    const stored = await hash('right')
    made.push(stored)
    for (const one of [stored, first])
      assert.deepEqual([await verify('right', one), await verify('wrong', one)], [true, false])
  }
  await query("INSERT INTO accounts VALUES ('a')")
})

const expect = await start({ accounts: 'name text' })
test('signs up', () => expect(200, 'POST /accounts'))
test('signs up after the check', () => expect(200, 'POST /accounts'))
after(async () => {
  const counts = {}
  for (const [name, { made, isFull }] of Object.entries(METHODS))
    counts[name] = (await Promise.all(made.map(isFull))).filter(Boolean).length
  writeFileSync('full-hashes.json', JSON.stringify(counts))
})
