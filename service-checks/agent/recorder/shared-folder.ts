/** The threads of a recording work together through files, because test runners kill their workers without notice. */
import fs from 'node:fs'
import { join } from 'node:path'
import { threadId } from 'node:worker_threads'

/** Tests may replace the functions of this module later. */
const { appendFileSync, readFileSync, renameSync, writeFileSync } = fs

export class SharedFolder {
  private readonly path: string

  constructor(path: string) {
    this.path = path
  }

  /** Adds lines of JSON to a file that only this thread writes. */
  append(suffix: string, values: readonly unknown[]): void {
    const text = values.map((value) => `${JSON.stringify(value)}\n`).join('')
    unless('ENOENT', () => appendFileSync(this.ownFile(suffix), text))
  }

  /** A reader sees either the earlier text or all of this one. */
  write(name: string, text: string): void {
    unless('ENOENT', () => {
      writeFileSync(this.ownFile('.new'), text)
      renameSync(this.ownFile('.new'), join(this.path, name))
    })
  }

  read(name: string): string | undefined {
    return unless('ENOENT', () => readFileSync(join(this.path, name), 'utf8'))
  }

  /** True for only the first of all threads to ask. */
  claim(name: string): boolean {
    const create = (): true => {
      writeFileSync(join(this.path, name), '', { flag: 'wx' })
      return true
    }
    return unless('EEXIST', () => unless('ENOENT', create)) === true
  }

  private ownFile(suffix: string): string {
    return join(this.path, `${process.pid}-${threadId}${suffix}`)
  }
}

/** The folder is gone if a process outlives the recording. */
function unless<Result>(code: string, work: () => Result): Result | undefined {
  try {
    return work()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === code) return undefined
    throw error
  }
}
