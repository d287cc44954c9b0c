/** Phrases that the findings and the notes of `checkOperations` share. */
import type { Crash, ExcuseReason } from '../../results/operation-results.ts'

/** Each completes "it …". */
export const EXCUSES: Readonly<Record<ExcuseReason, string>> = {
  idle: 'changes while the system is idle',
  restart: 'changes when a service restarts',
  reads: 'changes even with reads',
  refusals: 'changes even with refused calls',
  'id counter': 'issues ids',
  'job queue': 'belongs to a job queue',
  attempts: 'counts the attempts of a job',
  recurring: 'keeps changing over hours or days',
  replicas: 'is repeated by each replica even without a fault',
  expires: 'expires',
  recorded: 'was left out when the token was made',
}

export function crashText({ service, message, frame }: Crash): string {
  return `${service} crashes with an uncaught error: ${message}${frame === undefined ? '' : ` (${frame})`}`
}

/** A value as it would be written in a test. */
export function literal(value: string | number | boolean): string {
  return typeof value === 'string' ? `'${value.replaceAll(/['\\]/g, '\\$&')}'` : String(value)
}

export function literalList(values: readonly (string | number | boolean)[]): string {
  return `[${values.map(literal).join(', ')}]`
}

/** A duration as the options take it, such as `35m`. */
export function durationText(ms: number): string {
  return ms >= 180_000 ? `${Math.round(ms / 60_000)}m` : `${Math.round(ms / 1000)}s`
}
