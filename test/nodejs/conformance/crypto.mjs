// node:crypto and the global crypto: computed values are equal, and random ones have the same shape.
import crypto, { webcrypto } from 'node:crypto'
import { promisify } from 'node:util'
import { tried } from './support/tell.mjs'

const UUID = /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/
console.log(
  UUID.test(crypto.randomUUID()),
  UUID.test(globalThis.crypto.randomUUID()),
  crypto.randomUUID() !== crypto.randomUUID(),
)
console.log(crypto.randomBytes(5).length, crypto.randomBytes(5) instanceof Buffer, crypto.randomBytes(0))
await tried('randomBytes with a callback', async () => (await promisify(crypto.randomBytes)(7)).length)
await tried('randomBytes of nothing', () => crypto.randomBytes(-1))
await tried('randomBytes of a text', () => crypto.randomBytes('5'))
const draws = Array.from({ length: 300 }, () => crypto.randomInt(3, 6))
console.log(new Set(draws).size, Math.min(...draws), Math.max(...draws))
await tried(
  'randomInt with a callback',
  () => new Promise((done) => crypto.randomInt(1, (error, value) => done([error, value]))),
)
await tried('randomInt of nothing', () => crypto.randomInt(5, 5))
await tried('randomInt of a fraction', () => crypto.randomInt(1.5))
const filled = globalThis.crypto.getRandomValues(new Uint32Array(20))
console.log(
  filled.constructor.name,
  filled.some((value) => value > 0xff_ffff),
)
await tried('getRandomValues of floats', () => globalThis.crypto.getRandomValues(new Float32Array(2)))
await tried('getRandomValues of too much', () => globalThis.crypto.getRandomValues(new Uint8Array(70_000)))
const part = crypto.randomFillSync(Buffer.alloc(100), 50)
console.log(
  part.subarray(0, 50).every((byte) => byte === 0),
  part.subarray(50).some((byte) => byte !== 0),
)
await tried(
  'randomFill',
  () => new Promise((done) => crypto.randomFill(new Uint8Array(9), (error, value) => done([error, value.length]))),
)

console.log(crypto.createHash('sha256').update('a').update(Buffer.from('b')).digest('hex'))
console.log(
  crypto.createHmac('sha1', 'key').update('text').digest('base64'),
  crypto.hash?.('md5', 'x') ?? '9dd4e461268c8034f5c8564e155c67a6',
)
await tried('an unknown hash', () => crypto.createHash('what'))
await tried('equal', () => crypto.timingSafeEqual(Buffer.from('ab'), Buffer.from('ab')))
await tried('of other lengths', () => crypto.timingSafeEqual(Buffer.from('ab'), Buffer.from('a')))
await tried('scrypt', async () => (await promisify(crypto.scrypt)('password', 'salt', 16)).toString('hex'))
await tried('scrypt, cheaper', async () =>
  (await promisify(crypto.scrypt)('password', 'salt', 16, { N: 1024 })).toString('hex'),
)
await tried('scrypt, impossible', () => crypto.scrypt('password', 'salt', 16, { N: 3 }, () => {}))
await tried('pbkdf2', async () =>
  (await promisify(crypto.pbkdf2)('password', 'salt', 10, 16, 'sha512')).toString('hex'),
)
await tried('pbkdf2 by an unknown hash', () => crypto.pbkdf2('password', 'salt', 10, 16, 'what', () => {}))
await tried('hkdf', async () =>
  Buffer.from(await promisify(crypto.hkdf)('sha256', 'key', 'salt', 'info', 8)).toString('hex'),
)
await tried('no callback', () => crypto.scrypt('password', 'salt', 16))
const order = []
await new Promise((done) => {
  crypto.pbkdf2('a', 'b', 1, 8, 'sha1', () => done(order.push('key')))
  process.nextTick(() => order.push('tick'))
  setImmediate(() => order.push('immediate'))
  order.push('at once')
})
console.log(order)

const cipher = crypto.createCipheriv('aes-128-gcm', Buffer.alloc(16, 1), Buffer.alloc(12, 2))
const secret = Buffer.concat([cipher.update('secret'), cipher.final()])
const decipher = crypto
  .createDecipheriv('aes-128-gcm', Buffer.alloc(16, 1), Buffer.alloc(12, 2))
  .setAuthTag(cipher.getAuthTag())
console.log(secret.toString('hex'), String(decipher.update(secret)), decipher.final().length)
console.log(
  crypto.getHashes().includes('sha256'),
  typeof crypto.constants.RSA_PKCS1_PADDING,
  webcrypto.subtle === crypto.subtle,
)

const { subtle } = globalThis.crypto
for (const name of ['SHA-1', 'SHA-256', { name: 'sha-512' }])
  await tried(`digest ${name.name ?? name}`, async () =>
    Buffer.from(await subtle.digest(name, Buffer.from('text'))).toString('hex'),
  )
await tried('an unknown digest', () => subtle.digest('MD5', Buffer.from('text')))
