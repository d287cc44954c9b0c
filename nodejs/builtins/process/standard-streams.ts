import { Readable, Writable } from 'node:stream'
import type { Program } from '../../host/program.ts'

/** `process.stdout` or `process.stderr`. */
export function standardOutput(program: Program, fd: 1 | 2, write: (text: string) => void): Writable {
  const output = new Writable({
    decodeStrings: false,
    write(chunk, encoding, done) {
      const pipe = program.pipes[fd]
      if (pipe === undefined) write(String(chunk))
      else if (!program.hasEnded) pipe(Buffer.from(chunk, encoding))
      done()
    },
  })
  return Object.assign(output, { fd, isTTY: false })
}

/** `process.stdin`: a pipe that is fed with `push`. Reading from it keeps the program alive while the pipe is open. */
export class StandardInput extends Readable {
  readonly fd = 0
  readonly isTTY = false
  readonly #program: Program
  #isOpen = false
  #isReading = false

  constructor(program: Program) {
    super()
    this.#program = program
    this.on('resume', () => this.#hold(true))
    this.on('pause', () => this.#hold(false))
    this.on('end', () => this.#hold(false))
  }

  /** Marks the pipe as having a writer. */
  open(): void {
    this.#isOpen = true
  }

  override _read(): void {
    this.#hold(true)
  }

  #hold(isReading: boolean): void {
    if (!this.#isOpen || isReading === this.#isReading) return
    this.#isReading = isReading
    this.#program.references += isReading ? 1 : -1
  }
}
