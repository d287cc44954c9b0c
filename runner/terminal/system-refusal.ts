import { isIoError } from '../../runtime/disk/io-error.ts'

/** Errors caused by the environment rather than by a bug, and what to do about each. */
const ADVICE: ReadonlyMap<string, string> = new Map([
  ['ENOSPC', 'Free some disk space.'],
  ['EDQUOT', 'Free some disk space or raise the quota.'],
  ['EIO', 'Check the disk.'],
  ['ESTALE', 'Check the network file system.'],
  ['EACCES', 'Check the permissions.'],
  ['EPERM', 'Check the permissions.'],
  ['EROFS', 'Use a writable location.'],
  ['ENOENT', 'Check the path.'],
  ['ENOTDIR', 'Check the path.'],
  ['EEXIST', 'Use another path, or move the existing file.'],
  ['EMFILE', 'Raise the limit on open files (ulimit -n).'],
  ['ENFILE', "Raise the system's limit on open files."],
])

/** Returns the message for an error caused by the environment, or undefined for any other error. */
export function systemRefusal(error: unknown): string | undefined {
  const { code, syscall, message } = error as NodeJS.ErrnoException
  // The disk of a hosted machine reports a failed call without its name.
  const isOfSystemCall = syscall !== undefined || isIoError(error)
  if (code === undefined || !isOfSystemCall || !ADVICE.has(code)) return undefined
  return `A system call failed: ${message}. ${ADVICE.get(code)}`
}
