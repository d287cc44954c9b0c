import { isMainThread, threadName } from 'node:worker_threads'

export const COMMAND_THREAD_NAME = 'petrel command'

/** Whether this thread outlives the workers of a sweep. It is the main thread, or the one that runs its command. */
export function isLeadingThread(): boolean {
  return isMainThread || threadName === COMMAND_THREAD_NAME
}
