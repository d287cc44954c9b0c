/** The last part of a replay token: JSON that is deflated, checksummed and base64url-encoded. */
import { inflateRawSync } from 'node:zlib'
import { deflateSync } from 'fflate'
import type { RunPlan } from '../../explore/result.ts'
import type { NetworkOptions, PlannedOperation, Settings } from '../../explore/scenario/scenario.ts'
import type { Fork } from '../../sim/delivery/forks.ts'
import { crc32 } from '../../sim/encoding/checksum.ts'
import type { Fault } from '../../sim/faults/faults.ts'

const CHECKSUM_BYTES = 4
/** The limit on the uncompressed JSON, which is typically at least ten times the deflated size. */
const LONGEST_PAYLOAD_BYTES = 64 * 1024 * 1024
/** Size limits beyond any practical run. */
const SIZE_LIMITS = { nodes: 10_000, clients: 10_000, operations: 1_000_000 } as const

/** Thrown for an invalid or damaged replay token. */
export class TokenError extends Error {
  override readonly name = 'TokenError'
}

export interface Payload {
  /** `c`: the code hash, `h`: the trace hash, `k`: the checkpoint interval and hashes. */
  readonly c: string
  readonly h: string
  readonly k: readonly [every: number, ...hashes: readonly number[]]
  readonly f?: string
  readonly w?: true
  /** The hash of the dependencies. */
  readonly q?: string
  /** The fingerprints of the failures that the run has continued past. */
  readonly g?: readonly string[]
  /** The databases. */
  readonly b?: string
  /** Set if scheduling is fixed, except for the choices listed among the faults. */
  readonly x?: true
  /** The path of a model check. */
  readonly u?: RunPlan['path']
  /** The plan of a script test. */
  readonly t?: RunPlan['script']
  /**
   * `s`: settings, `l`: `luck` if it differs from the seed, `n`: network, `d`: sync latency, `a`: faults, `r`: forks,
   * `m`: start of the recovery phase, `e`: end. Operations are given as id ranges (`o`) or in full (`p`), and default
   * to all generated ones.
   */
  readonly s: Settings
  readonly l?: number
  readonly n: NetworkOptions
  readonly d: RunPlan['syncMs']
  readonly a: readonly Fault[]
  readonly r?: readonly Fork[]
  readonly m: number
  readonly e: number
  readonly o?: readonly (readonly [from: number, to: number])[]
  readonly p?: readonly PlannedOperation[]
}

export function packPayload(payload: Payload): string {
  // The output of Node's own zlib depends on its version and on the processor, and a run has one token everywhere.
  const packed = deflateSync(Buffer.from(JSON.stringify(payload, infinityAsText)), { level: 9 })
  const checksum = Buffer.alloc(CHECKSUM_BYTES)
  checksum.writeUInt32BE(crc32(packed))
  return Buffer.concat([checksum, packed]).toString('base64url')
}

export function unpackPayload(text: string): Payload {
  const bytes = Buffer.from(text, 'base64url')
  const packed = bytes.subarray(CHECKSUM_BYTES)
  if (packed.length === 0 || crc32(packed) !== bytes.readUInt32BE()) throw damaged()
  const payload = parse(packed)
  if (!isPayload(payload)) throw damaged()
  for (const name of ['nodes', 'clients', 'operations'] as const) {
    if (payload.s[name] <= SIZE_LIMITS[name]) continue
    throw new TokenError(
      `this token asks for ${payload.s[name]} ${name}, but the limit for a run is ${SIZE_LIMITS[name]}`,
    )
  }
  return payload
}

/** Stops at the size limit, because a small malicious token could expand to gigabytes. */
function parse(packed: Uint8Array): unknown {
  try {
    const json = inflateRawSync(packed, { maxOutputLength: LONGEST_PAYLOAD_BYTES }).toString()
    return JSON.parse(json, textAsInfinity)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE') throw damaged()
    throw new TokenError('this token expands to more than 64 MiB, the maximum size of a plan')
  }
}

/** Validates a decoded payload. A correct checksum does not prove that Petrel wrote the token. */
function isPayload(value: unknown): value is Payload {
  const { c, h, k, s, n, d, a, m, e, o, p, u } = (value ?? {}) as Partial<Payload>
  const sizes = [s?.nodes, s?.clients, s?.operations, s?.durationMs, m, e]
  const lists: readonly unknown[] = [
    k,
    d,
    a,
    o ?? [],
    p ?? [],
    ...(u === undefined ? [] : [u?.steps, u?.draws, u?.leftOut]),
  ]
  return (
    typeof c === 'string' &&
    typeof h === 'string' &&
    typeof n === 'object' &&
    sizes.every((size) => typeof size === 'number' && size >= 0) &&
    lists.every((list) => Array.isArray(list))
  )
}

function damaged(): TokenError {
  return new TokenError(
    'this token is damaged (its checksum does not match): copy the whole line, without spaces or line breaks',
  )
}

/** JSON cannot represent Infinity, which is the duration of some permanent faults. */
function infinityAsText(_key: string, value: unknown): unknown {
  return value === Infinity ? '∞' : value
}

function textAsInfinity(_key: string, value: unknown): unknown {
  return value === '∞' ? Infinity : value
}
