import { statSync } from 'node:fs'

/** The errors that say nothing about a file's content or existence, and that can end without an operator. */
const IO_ERROR_CODES: ReadonlySet<string> = new Set(['EIO', 'ENOSPC', 'EDQUOT', 'EROFS', 'ESTALE', 'EMFILE', 'ENFILE'])

export function isIoError(error: unknown): error is NodeJS.ErrnoException {
  return IO_ERROR_CODES.has((error as NodeJS.ErrnoException | undefined)?.code ?? '')
}

/** Like `existsSync`, but throws an I/O error instead of reporting the file as missing. */
export function pathExists(path: string): boolean {
  try {
    statSync(path)
    return true
  } catch (error) {
    if (isIoError(error)) throw error
    return false
  }
}
