import { existsSync, rmSync } from 'node:fs'

/** Removes these files if the process exits, which skips `finally` blocks. Returns a function that cancels this. */
export function removeAtExit(paths: Iterable<string>): () => void {
  const remove = (): void => {
    for (const path of paths) if (existsSync(path)) rmSync(path)
  }
  process.once('exit', remove)
  return () => void process.off('exit', remove)
}
