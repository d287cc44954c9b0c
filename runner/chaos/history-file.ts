import { closeSync, mkdirSync, openSync } from 'node:fs'
import { dirname } from 'node:path'
import { appendWhole } from '../../runtime/disk/append-whole.ts'

/** Writes a history file line by line. Write errors are stored, not thrown, so they are not blamed on a machine. */
export class HistoryFile {
  /** The error that stopped writing, if any. */
  problem: string | undefined
  private readonly path: string
  private readonly fd: number
  private length = 0

  constructor(path: string) {
    this.path = path
    mkdirSync(dirname(path), { recursive: true })
    this.fd = openSync(path, 'w')
  }

  readonly add = (line: string): void => {
    if (this.problem !== undefined) return
    const bytes = Buffer.from(`${line}\n`)
    try {
      appendWhole(this.fd, this.length, bytes)
      this.length += bytes.length
    } catch (error) {
      this.problem = `the history cannot be written to ${this.path}: ${(error as Error).message}`
    }
  }

  close(): void {
    closeSync(this.fd)
  }
}
