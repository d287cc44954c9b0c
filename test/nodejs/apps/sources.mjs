// Each source of randomness and time, with the kinds of argument that Node accepts. Runs as a program and in an inline client.
import assert from 'node:assert'
import nodeCrypto, { constants, webcrypto } from 'node:crypto'
import os from 'node:os'
import hooks from 'node:perf_hooks'
import { promisify } from 'node:util'

const hex = (bytes) => Buffer.from(bytes.buffer ?? bytes, bytes.byteOffset, bytes.byteLength).toString('hex')
const each = (kinds, name, use) => Object.entries(kinds).map(([kind, one]) => [`${name} ${kind}`, () => use(one)])
const arraysOf = (...types) => Object.fromEntries(types.map((Type) => [Type.name, () => new Type(16)]))

const INTEGERS = {
  ...arraysOf(Int8Array, Uint8Array, Uint8ClampedArray, Int16Array, Uint16Array, Int32Array, Uint32Array),
  ...arraysOf(BigInt64Array, BigUint64Array, class Subclass extends Uint8Array {}),
  Buffer: () => Buffer.alloc(16),
  pooled: () => Buffer.allocUnsafe(32).fill(0).subarray(8),
}
const MEMORY = {
  ...INTEGERS,
  ...arraysOf(Float32Array, Float64Array, ArrayBuffer, SharedArrayBuffer),
  DataView: () => new DataView(new ArrayBuffer(32), 8),
}
const KEY_FORMS = {
  KeyObject: (key) => key,
  PEM: (key) => key.export({ type: 'pkcs8', format: 'pem' }),
  DER: (key) => ({ key: key.export({ type: 'pkcs8', format: 'der' }), type: 'pkcs8', format: 'der' }),
  JWK: (key) => ({ key: key.export({ format: 'jwk' }), format: 'jwk' }),
}
const DATA = Buffer.from('größe')
const ec = (namedCurve = 'P-256') => nodeCrypto.generateKeyPairSync('ec', { namedCurve }).privateKey
const rsa = () => nodeCrypto.generateKeyPairSync('rsa', { modulusLength: 1024 }).privateKey

async function signatures(key, hash = 'sha256') {
  const all = [
    nodeCrypto.sign(hash, DATA, key),
    await promisify(nodeCrypto.sign)(hash, new DataView(Uint8Array.from(DATA).buffer), key),
    Buffer.from(nodeCrypto.createSign(hash).update('grö').update('c39f65', 'hex').sign(key, 'base64'), 'base64'),
    nodeCrypto.createSign(hash).end(DATA).sign(key),
  ]
  for (const signature of all) assert.ok(nodeCrypto.verify(hash, DATA, key, signature))
  return all.map(hex).join()
}

function encrypted(key) {
  const bytes = nodeCrypto.publicEncrypt(key, DATA)
  // Node 20 refuses to remove this padding.
  const isPkcs1 = key.padding === constants.RSA_PKCS1_PADDING
  const plain = nodeCrypto.privateDecrypt(isPkcs1 ? { ...key, padding: constants.RSA_NO_PADDING } : key, bytes)
  assert.equal(hex(isPkcs1 ? plain.subarray(plain.indexOf(0, 1) + 1) : plain), hex(DATA))
  return hex(bytes)
}

export const RANDOM = Object.fromEntries([
  ...each(INTEGERS, 'global getRandomValues', (make) => hex(crypto.getRandomValues(make()))),
  ...each(INTEGERS, 'webcrypto.getRandomValues', (make) => hex(webcrypto.getRandomValues(make()))),
  ...each(INTEGERS, 'getRandomValues', (make) => hex(nodeCrypto.getRandomValues(make()))),
  ...each(MEMORY, 'randomFill', async (make) => hex(await promisify(nodeCrypto.randomFill)(make()))),
  ...each(MEMORY, 'randomFillSync', (make) => {
    const filled = nodeCrypto.randomFillSync(make(), 4, 8)
    const digits = 2 * (filled.BYTES_PER_ELEMENT ?? 1)
    assert.match(hex(filled), new RegExp(`^0{${4 * digits}}.{${8 * digits}}0+$`))
    return hex(filled)
  }),
  ...each({ whole: 8, fraction: 8.5, large: 70_000 }, 'randomBytes', (size) =>
    hex(nodeCrypto.randomBytes(size)).slice(-16),
  ),
  ...each({ max: [2 ** 48 - 1], range: [-1e9, 1e9], zero: [0, 1e9] }, 'randomInt', (range) =>
    nodeCrypto.randomInt(...range),
  ),
  ...each({ nodeCrypto, webcrypto }, 'randomUUID', (owner) => owner.randomUUID({ disableEntropyCache: true })),
  ...each(KEY_FORMS, 'ECDSA', (form) => signatures(form(ec()))),
  ...each({ 384: 'P-384', 521: 'P-521' }, 'ECDSA', (curve) => signatures(ec(curve), 'RSA-SHA512')),
  ['ECDSA ieee-p1363', () => signatures({ key: ec(), dsaEncoding: 'ieee-p1363' })],
  ...each({ default: undefined, digest: -1, fixed: 20 }, 'PSS', (saltLength) =>
    signatures({ key: rsa(), padding: constants.RSA_PKCS1_PSS_PADDING, saltLength }),
  ),
  ...each(KEY_FORMS, 'OAEP', (form) => encrypted(form(rsa()))),
  ['OAEP with a label', () => encrypted({ key: rsa(), oaepHash: 'sha256', oaepLabel: DATA })],
  ['PKCS #1', () => encrypted({ key: rsa(), padding: constants.RSA_PKCS1_PADDING })],
  ['ECDH', () => nodeCrypto.createECDH('secp256k1').generateKeys('hex')],
  ['secret key', () => hex(nodeCrypto.generateKeySync('hmac', { length: 128 }).export())],
  ['Math.random', () => Math.random()],
  ['form boundary', () => new Response(new FormData()).headers.get('content-type')],
])

export const RANDOM_IN_PROGRAMS = Object.fromEntries([
  ...['pseudoRandomBytes', 'prng', 'rng'].map((name) => [name, () => hex(nodeCrypto[name](8))]),
  ['new ECDH', () => new nodeCrypto.ECDH('prime256v1').generateKeys('hex')],
  ['new Sign', () => new nodeCrypto.Sign('sha256').update(DATA).sign(ec(), 'hex')],
])

const PRECISE = { minute: 'numeric', second: 'numeric', fractionalSecondDigits: 3 }
export const CLOCKS = {
  Date: () => [Date.now(), new Date().getTime(), Date(0), new (class extends Date {})().getTime()],
  'Intl format': () => new Intl.DateTimeFormat('en', PRECISE).format(),
  'Intl parts': () => new Intl.DateTimeFormat('en', PRECISE).formatToParts(undefined).map(({ value }) => value),
  performance: () => [performance.now(), performance.timeOrigin, performance.mark('a').startTime],
  perf_hooks: () => hooks.performance.now(),
  PerformanceMark: () => [undefined, null, {}].map((options) => new PerformanceMark('a', options).startTime),
  hrtime: () => [process.hrtime(), process.hrtime([0, 0]), process.hrtime.bigint()],
  uptime: () => [process.uptime(), os.uptime()],
  Event: () => new Event('a').timeStamp,
  File: () => [undefined, null, { lastModified: undefined }].map((options) => new File([], 'a', options).lastModified),
}

export const CLOCKS_IN_PROGRAMS = {
  usage: () => [process.cpuUsage().user, process.resourceUsage().userCPUTime],
  recordDelta() {
    const histogram = hooks.createHistogram()
    histogram.recordDelta()
    histogram.recordDelta()
    return histogram.max
  },
}

export async function valuesOf(...tables) {
  const values = {}
  for (const [name, read] of tables.flatMap(Object.entries)) values[name] = String(await read())
  return values
}
