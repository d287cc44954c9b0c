import { readFileSync } from 'node:fs'

const files = new Map<string, readonly string[]>()

/** The lines of a source file. Generated code has none. */
export function readSourceLines(path: string): readonly string[] {
  if (!files.has(path)) {
    try {
      files.set(path, readFileSync(path, 'utf8').split(/\r\n?|\n/))
    } catch {
      files.set(path, [])
    }
  }
  return files.get(path)!
}
