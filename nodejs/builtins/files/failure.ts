import { DiskError } from '../../../sim/machine/machine.ts'
import { fileError } from '../../host/errors.ts'
import type { Work } from '../later.ts'

/** The error code of a failed system call. {@link asCall} adds the call's name and paths. */
export class Failure extends Error {
  readonly code: string

  constructor(code: string) {
    super(code)
    this.code = code
  }
}

/** Runs `action` as a system call, converting a failure to a Node-style error with the caller's paths. */
export function asCall<Result>(syscall: string, action: () => Result, path?: string, dest?: string): Result {
  try {
    return action()
  } catch (error) {
    if (error instanceof Failure || error instanceof DiskError) throw fileError(error.code, syscall, path, dest)
    throw error
  }
}

/** Returns undefined instead of failing with ENOENT. */
export function* unlessMissing<Result>(work: Work<Result>): Work<Result | undefined> {
  try {
    return yield* work
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}
