import real from 'node:zlib'
import { ancestor, callable } from '../ancestor.ts'
import type { Later } from '../later.ts'
import { simulated } from '../refused.ts'

type Work = (...items: unknown[]) => void

/** The native handle of a zlib stream. `init` receives the callback that runs after each asynchronous `write`. */
interface Handle {
  init: Work
  write: Work
  writeSync: Work
  /** Changes the level and strategy of a deflate stream. */
  params?: Work
}

type Stream = new (...items: unknown[]) => { readonly _handle: Handle; readonly destroyed: boolean }

/** The names of the stream classes. */
const STREAMS = [
  'Deflate',
  'Inflate',
  'Gzip',
  'Gunzip',
  'DeflateRaw',
  'InflateRaw',
  'Unzip',
  'BrotliCompress',
  'BrotliDecompress',
  'ZstdCompress',
  'ZstdDecompress',
]

const DEFLATING: ReadonlySet<string> = new Set(['Deflate', 'Gzip', 'DeflateRaw'])

/** `node:zlib`. Runs Node's implementation synchronously and delivers the result later in simulated time. */
export function zlibOf(later: Later): object {
  const module = real as unknown as Readonly<Record<string, unknown>>
  const own: Record<string, unknown> = {}
  for (const name of STREAMS) {
    const Real = module[name] as Stream
    const adjustOptions = DEFLATING.has(name) ? withPortableStrategy : (options: unknown) => options
    const Own = callable(
      class extends ancestor(Real) {
        constructor(options?: unknown) {
          super(adjustOptions(options))
          makeSynchronous(this, later)
        }
      },
    )
    const brief = name[0]!.toLowerCase() + name.slice(1)
    const atOnce = module[`${brief}Sync`] as (bytes: unknown, options: unknown) => unknown
    own[name] = Object.defineProperty(Own, 'name', { value: name })
    own[`create${name}`] = (options?: unknown) => new Own(options)
    own[`${brief}Sync`] = (bytes: unknown, options?: unknown) => {
      const result = atOnce(bytes, adjustOptions(options)) as { readonly engine?: object }
      if (result.engine !== undefined) Object.setPrototypeOf(result.engine, Own.prototype)
      return result
    }
    own[brief] = later.callback(own[`${brief}Sync`] as typeof atOnce, `zlib.${brief}`)
  }
  return Object.defineProperties(simulated('zlib', real, own, ['crc32']), {
    codes: { writable: false },
    constants: { writable: false },
  })
}

const { Z_RLE, Z_FIXED } = real.constants

/**
 * Different builds of Node find different matches when deflating. Forcing run-length encoding makes the output larger,
 * but identical on all of them.
 */
function withPortableStrategy(options: unknown): unknown {
  const { strategy = 0 } = (options ?? {}) as { readonly strategy?: unknown }
  // An invalid strategy is passed through so that zlib rejects it.
  const isKnown = typeof strategy === 'number' && strategy >= 0 && strategy <= Z_FIXED
  return isKnown ? { ...(options as object | undefined), strategy: Z_RLE } : options
}

function makeSynchronous(stream: InstanceType<NonNullable<Stream>>, later: Later): void {
  const { _handle: handle } = stream
  const { params } = handle
  if (params !== undefined) handle.params = (level) => Reflect.apply(params, handle, [level, Z_RLE])
  handle.write = (...items) => {
    handle.writeSync(...items)
    // A destroyed stream has already reported its error.
    if (!stream.destroyed) later.complete('a write to a zlib stream', () => Reflect.apply(afterWrite(), handle, []))
  }
}

let found: Work | undefined

/** Returns Node's internal write callback, captured from the `init` call of a throwaway stream. */
function afterWrite(): Work {
  if (found !== undefined) return found
  const { _handle: handle } = new real.Gzip() as unknown as { readonly _handle: Handle }
  const shared = Object.getPrototypeOf(handle) as Handle
  const { init } = shared
  shared.init = function (...items) {
    found = items.find((item) => typeof item === 'function') as Work
    Reflect.apply(init, this, items)
  }
  try {
    real.createGzip()
  } finally {
    shared.init = init
  }
  return found!
}
