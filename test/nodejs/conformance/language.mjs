// Language features and Node's core utilities: events, streams, messages and value formatting.
import { AsyncLocalStorage } from 'node:async_hooks'
import { EventEmitter, getEventListeners, on, once } from 'node:events'
import readline from 'node:readline'
import { Duplex, PassThrough, Readable, Transform, Writable } from 'node:stream'
import { buffer, json, text } from 'node:stream/consumers'
import { finished, pipeline } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import util from 'node:util'
import { tried } from './support/tell.mjs'

// Timeout signals do not keep a process alive.
const alive = setInterval(() => {}, 1000)
const emitter = new EventEmitter({ captureRejections: true })
emitter.on('error', (error) => console.log('error event', error.message))
emitter.on('late', async () => {
  throw new Error('of an async listener')
})
emitter.emit('late')
await sleep(1)
await tried('an error nobody hears', () => new EventEmitter().emit('error', new RangeError('loud')))
await tried('a text as an error', () => new EventEmitter().emit('error', 'text'))
await tried('once, aborted', () => once(emitter, 'never', { signal: AbortSignal.timeout(1) }))
setTimeout(() => ['a', 'b'].forEach((item) => emitter.emit('item', item)), 1)
const items = []
for await (const [item] of on(emitter, 'item')) if (items.push(item) === 2) break
console.log(items, getEventListeners(emitter, 'item').length)
const target = new EventTarget()
target.addEventListener('x', ({ type, target: own }) => console.log(type, own === target), {
  once: true,
})
console.log(target.dispatchEvent(new Event('x')), getEventListeners(target, 'x').length)

const upper = new Transform({ transform: (part, _encoding, done) => done(null, String(part).toUpperCase()) })
await tried('a pipeline', async () => {
  let whole = ''
  const into = new Writable({ write: (part, _encoding, done) => done(null, (whole += part)) })
  await pipeline(Readable.from(['a', 'b']), upper, into)
  return whole
})
await tried('a pipeline that fails', () =>
  pipeline(
    Readable.from(['a']),
    new PassThrough(),
    async function* (parts) {
      yield* parts
      throw new TypeError('here')
    },
    new PassThrough(),
  ),
)
await tried('a pipeline that is aborted', () =>
  pipeline(new Readable({ read() {} }), new PassThrough(), { signal: AbortSignal.timeout(1) }),
)
await tried('closed too early', () => {
  const stream = new PassThrough()
  setTimeout(() => stream.destroy(), 1)
  return finished(stream)
})
console.log(
  await text(Readable.from(['x', 'y'])),
  await json(Readable.from(['[1]'])),
  await buffer(Readable.from([Buffer.from('z')])),
)
console.log(
  await Readable.from([1, 2, 3])
    .map(async (item) => item * 2)
    .filter((item) => item > 2)
    .toArray(),
)
const [one, two] = [new PassThrough(), new PassThrough()]
const both = Duplex.from({ readable: one, writable: two })
one.end('in')
both.end('out')
console.log(await text(both), await text(two))
const lines = readline.createInterface({ input: Readable.from(['a\nb', 'c\r\n', '\nd']), crlfDelay: Infinity })
lines.on('close', () => console.log('no more lines'))
for await (const line of lines) console.log('line', JSON.stringify(line))
const web = new ReadableStream({ pull: (controller) => (controller.enqueue('web'), controller.close()) })
for await (const part of web) console.log(part)

const storage = new AsyncLocalStorage()
await storage.run('kept', async () => {
  await sleep(1)
  await new Promise((done) => setImmediate(done))
  console.log(
    'async storage:',
    storage.getStore(),
    await new Promise((done) => process.nextTick(() => done(storage.getStore()))),
  )
})

const shown = (value, options) =>
  console.log(
    util
      .inspect(value, options)
      .replace(/\n +at .*/g, '\n    at …')
      .replace(/\n +\.\.\. .* stack trace .*/g, '')
      .replace(/(\n    at …)+/g, '\n    at …'),
  )
const copy = structuredClone({
  date: new Date(0),
  map: new Map([[1, new Set([2])]]),
  error: new RangeError('far'),
  bytes: new Uint8Array(2),
  nested: { list: [1, undefined, 3] },
})
shown(copy)
console.log(copy.date instanceof Date, copy.map instanceof Map, copy.error instanceof RangeError)
await tried('a clone of a function', () => structuredClone(() => {}))
const bytes = Uint8Array.from([
  0, 97, 115, 109, 1, 0, 0, 0, 1, 7, 1, 96, 2, 127, 127, 1, 127, 3, 2, 1, 0, 7, 7, 1, 3, 97, 100, 100, 0, 0, 10, 9, 1,
  7, 0, 32, 0, 32, 1, 106, 11,
])
console.log(
  'wasm:',
  new WebAssembly.Instance(new WebAssembly.Module(bytes)).exports.add(2, 3),
  WebAssembly.validate(bytes),
)

class Failure extends Error {
  constructor(message, options) {
    super(message, options)
    this.name = 'Failure'
    this.code = 'E_FAILURE'
  }
}
shown(new Failure('outer', { cause: new TypeError('inner') }))
shown(new AggregateError([new Error('a'), new Error('b')], 'several'))
shown({ error: new SyntaxError('deep') })
shown(Object.assign(new Error('with more'), { errno: -2, list: [1] }))
shown([new Error('')])
class Point {
  #hidden = 1
  x = 1
  get y() {
    return this.#hidden
  }
}
shown({
  point: new Point(),
  map: new Map([['a', { b: { c: { d: 1 } } }]]),
  set: new Set(['x']),
  symbol: Symbol('s'),
  big: 5n,
  none: null,
  not: undefined,
  date: new Date(0),
  pattern: /a/g,
  f: sleep,
  g: Point,
  weak: new WeakMap(),
  proxy: new Proxy({}, {}),
  nothing: Object.create(null),
})
shown('a\'b"c')
shown(Array.from({ length: 120 }, (_, index) => index))
shown(new Uint16Array([1, 2]), { showHidden: true })
shown(process.versions.node === process.version.slice(1))
console.log(
  util.format('%s %d %i %f %j %o %O %%', 'text', 42n, 3.7, '1.5', { a: 1 }, [1], { b: 2 }),
  util.types.isNativeError(new Error('')),
  util.types.isDate(new Date()),
  util.types.isPromise(sleep(0)),
)
console.log('%c styled', 'color: red', -0, [undefined, null], [[[[1]]]])
console.table([
  { a: 1, b: 'x' },
  { a: 2, c: true },
])
console.table([[1, 2], [3]], ['0'])
console.table('text')
console.group('group')
console.log('inside\ntwo lines')
console.groupEnd()
console.count()
console.count('named')
console.countReset('named')
console.count('named')
console.assert(true, 'silent')
console.dir({ a: { b: { c: {} } } }, { depth: 0 })
console.log(
  util.isDeepStrictEqual(new Map([[1, { a: 1 }]]), new Map([[1, { a: 1 }]])),
  util.inspect(new Map([[{ a: 1 }, 'b']]).entries()),
)
console.log(Object.prototype.toString.call(process), typeof globalThis, globalThis === global)
console.log(
  ...[
    [[], Array],
    [{}, Object],
    [() => {}, Function],
    [new Error(''), Error],
    [Buffer.from('a'), Array],
  ].map(([value, type]) => value instanceof type),
  Buffer.from('a') instanceof Uint8Array,
)
console.log(
  util.types.isProxy(new Proxy({}, {})),
  Array.isArray(
    util.parseArgs({ args: ['-f', 'x'], options: { f: { type: 'boolean', short: 'f' } }, allowPositionals: true })
      .positionals,
  ),
)
console.log(
  new Intl.NumberFormat('en').format(1234.5),
  new Date(Date.UTC(2020, 1, 30)).toISOString(),
  typeof performance.now(),
  performance.timeOrigin > 1e12,
)
clearInterval(alive)
