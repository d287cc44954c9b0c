/** Password hashes are slow on purpose, and all runs of a test derive the same few, because their salts are seeded. */
import real from 'node:crypto'
import { Recent } from './recent.ts'

type Derive = (...items: unknown[]) => Buffer

/** The options of scrypt, which Node also finds on a prototype. */
const OPTIONS = ['N', 'r', 'p', 'cost', 'blockSize', 'parallelization', 'maxmem']
/** A password hash has 16 to 512 bytes. Anything much longer is not worth its memory. */
const MAX_REMEMBERED_BYTES = 4096

const remembered = new Recent<Buffer>()

/** Equal only for arguments that Node treats alike. Undefined for unusual ones. */
function textOf(item: unknown): string | undefined {
  if (typeof item === 'string') return JSON.stringify(item)
  if (item === undefined || typeof item === 'number') return String(item)
  if (ArrayBuffer.isView(item)) return `<${Buffer.from(item.buffer, item.byteOffset, item.byteLength).toString('hex')}>`
  if (Object.prototype.toString.call(item) !== '[object Object]') return undefined
  const values = OPTIONS.map((name): unknown => Reflect.get(item as object, name))
  return values.every((value) => value === undefined || typeof value === 'number') ? `{${values.join()}}` : undefined
}

/** `lengthAt` is the position of the key's length among the arguments. */
function remembering(name: 'pbkdf2Sync' | 'scryptSync', lengthAt: number): Derive {
  return (...items) => {
    const derive = (): Buffer => (real[name] as Derive)(...items)
    const texts = items.map(textOf)
    if (texts.includes(undefined) || Number(texts[lengthAt]) > MAX_REMEMBERED_BYTES) return derive()
    const key = remembered.get(real.createHash('sha256').update(`${name} ${texts.join()}`).digest('hex'), derive)
    // Programs may overwrite a key. Like Node's, the copy has its memory to itself.
    return Buffer.from(Uint8Array.from(key).buffer)
  }
}

export const DERIVED_KEYS = { pbkdf2Sync: remembering('pbkdf2Sync', 3), scryptSync: remembering('scryptSync', 2) }
