const CHUNK_BITS = 12
const CHUNK_ROWS = 1 << CHUNK_BITS

/** A growing list of rows of integers. It allocates in chunks, so that it never copies, and can free its beginning. */
export class Rows {
  private readonly width: number
  private readonly chunks: (Int32Array | undefined)[] = []
  private length = 0

  constructor(width: number) {
    this.width = width
  }

  push(row: Int32Array): void {
    const { width } = this
    const start = (this.length % CHUNK_ROWS) * width
    if (start === 0) this.chunks.push(new Int32Array(CHUNK_ROWS * width))
    const chunk = this.chunks[this.length >>> CHUNK_BITS]!
    for (let column = 0; column < width; column++) chunk[start + column] = row[column]!
    this.length++
  }

  read(number: number, into: Int32Array): void {
    const { width } = this
    const start = (number % CHUNK_ROWS) * width
    const chunk = this.chunks[number >>> CHUNK_BITS]!
    for (let column = 0; column < width; column++) into[column] = chunk[start + column]!
  }

  /** Reads a row for the last time. Rows must be taken in order. */
  take(number: number, into: Int32Array): void {
    this.read(number, into)
    if ((number + 1) % CHUNK_ROWS === 0) this.chunks[number >>> CHUNK_BITS] = undefined
  }
}
