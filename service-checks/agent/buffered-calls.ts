/**
 * Trials add to the application's buffers, such as those of usage records, and Petrel cannot take the entries out again.
 * So once a thread has had trials, the data that its application sends in the background must not leave the suite.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { isLoopback } from '../../stores/databases/stores.ts'
import type { Target } from './peers.ts'
import { type Origin, state } from './state.ts'

const SENDS_DATA = /^(?:POST|PUT|PATCH) /
const HAS_BODY = /\r\n(?:transfer-encoding:|content-length: *[1-9])/i

const inJob = new AsyncLocalStorage<true>()

/** Marks the work of one of the application's intervals, which may run in the middle of a test. */
export function runAsJob(work: () => void): void {
  inJob.run(true, work)
}

/** Whether these first bytes of an HTTP request may flush a buffer to a server that the suite has not started. */
export function mayFlushBuffer(bytes: Buffer, { host, port }: Target, origin: Origin | undefined): boolean {
  if (!state.hasHadTrials || !isOfApplication(origin)) return false
  const isOfSuite = port === 0 || (isLoopback(host) && state.portsOfSuite.has(port))
  const [head = ''] = bytes.toString('latin1').split('\r\n\r\n', 1)
  return !isOfSuite && SENDS_DATA.test(head) && HAS_BODY.test(head)
}

/** The calls of a running request, and those of a test itself, are not background work. */
function isOfApplication(origin: Origin | undefined): boolean {
  if (origin !== undefined) return origin.isOver
  return inJob.getStore() === true || !state.isAmongTests
}
