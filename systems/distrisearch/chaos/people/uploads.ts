import { createCipheriv, createHash } from 'node:crypto'
import { COMMON_WORD } from '../../../../nodes/distrisearch/client/operations.ts'
import { independentStream } from '../../../../sim/random/random.ts'

/** Most files are small. Those in the last range span several chunks. */
const SIZES_BYTES: readonly (readonly [least: number, most: number])[] = [
  [200, 3_000],
  [200, 3_000],
  [200, 3_000],
  [5_000, 60_000],
  [1_100_000, 2_500_000],
]
/** Text files stay small, because nodes keep the index in memory. */
const LONGEST_TEXT_BYTES = 20_000
/** An operation id that no upload has. */
const UNKNOWN = -1

/** Generates file contents, and maps a hash or size back to the operation that uploaded it. */
export class Uploads {
  private readonly seed: number
  private readonly byHash = new Map<string, number>()
  private readonly bySize = new Map<string, number>()

  constructor(seed: number) {
    this.seed = seed
  }

  /**
   * Generates content from the seed. Each upload of a file has a different size, which identifies it in search results.
   */
  make(id: number, file: string): Buffer {
    const random = independentStream(this.seed, 'upload', id)
    const isText = file.endsWith('.txt')
    let sizeBytes = random.integer(...random.pick(SIZES_BYTES))
    if (isText) sizeBytes = Math.min(sizeBytes, LONGEST_TEXT_BYTES + id)
    while (this.bySize.has(`${sizeBytes} ${file}`)) sizeBytes++
    const key = createHash('sha256').update(`${this.seed}/${id}`).digest()
    const noise = createCipheriv('aes-256-ctr', key, Buffer.alloc(16)).update(Buffer.alloc(sizeBytes))
    const bytes = isText ? textOf(id, noise) : noise
    this.bySize.set(`${sizeBytes} ${file}`, id)
    this.byHash.set(hashOf(bytes), id)
    return bytes
  }

  /** Identifies the upload by its hash, and checks the downloaded bytes against it. */
  downloaded(bytes: Buffer, hash: string): { readonly upload: number; readonly isWhole: boolean } {
    return { upload: this.byHash.get(hash) ?? UNKNOWN, isWhole: hashOf(bytes) === hash }
  }

  /** Identifies the upload behind a search hit. */
  found(file: string, sizeBytes: number): number {
    return this.bySize.get(`${sizeBytes} ${file}`) ?? UNKNOWN
  }
}

function hashOf(bytes: Buffer): string {
  return createHash('sha256').update(bytes).digest('hex')
}

/** Turns random bytes into text of the same length, with a vocabulary of 256 words. */
function textOf(id: number, noise: Buffer): Buffer {
  const words = Array.from(noise.subarray(0, noise.length / 2), (byte) => `w${byte}`).join(' ')
  return Buffer.from(`${COMMON_WORD} ${id} ${words}`.padEnd(noise.length, '.').slice(0, noise.length))
}
