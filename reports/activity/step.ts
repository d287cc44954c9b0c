import type { CodeSite, SourceLine } from '../../sim/machine/kernel.ts'

/** A point in a trace. `order` also orders the things that happen during one event. */
export interface Position {
  readonly event: number
  readonly atUs: number
  readonly order: number
}

/** A titled block of text, such as the headers of a request. */
export type Detail = readonly [title: string, text: string]

export type StepKind =
  | 'request'
  | 'response'
  | 'message'
  | 'statement'
  | 'wait'
  | 'connection'
  | 'file'
  | 'browser'
  | 'log'
  | 'process'
  | 'fault'
  | 'operation'
  | 'phase'

/** What happened, within a kind of step. Decisions read this, and never a step's texts. */
export type StepType =
  /** A `process`. A tab that is closed or reloaded is unloaded. */
  | 'start'
  | 'restart'
  | 'exit'
  | 'crash'
  | 'unload'
  | 'navigation'
  | 'signal'
  /** A `phase`. */
  | 'recovery'
  | 'window-end'
  /** A `file`. A power loss discards a change that was not synced. */
  | 'append'
  | 'sync'
  | 'discard'
  /** A `message`: the data or the close of a WebSocket, or bytes of an unknown protocol. */
  | 'frame'
  | 'close-frame'
  | 'bytes'

/** A connection that was upgraded to a WebSocket. */
export interface Socket {
  readonly client: string
  /** The position of the socket among those between the same two nodes, from 1. */
  readonly number: number
  /** The numbers of the earlier ones that the client had not closed when it opened this one. */
  readonly stillOpen: readonly number[]
}

/** One thing that an application did or experienced: a row of a report. */
export interface Step extends Position {
  readonly kind: StepKind
  readonly type?: StepType | undefined
  /** Where it happened, or the sender. */
  readonly node?: string | undefined
  /** The receiver. */
  readonly to?: string | undefined
  /** The database connection, such as `db#2`. */
  readonly lane?: string | undefined
  /** Whether that connection has an open transaction after this step. */
  readonly inTransaction?: boolean | undefined
  readonly title: string
  /** The body or the parameters. */
  readonly preview?: string | undefined
  /** What a statement returned. */
  readonly result?: string | undefined
  /** What went wrong, such as `response lost: connection reset`. */
  readonly problem?: string | undefined
  /** The error that a statement returned. It is also part of `problem`. */
  readonly failure?: string | undefined
  /** See the same fields of `Part`. */
  readonly errorCode?: string | undefined
  readonly rows?: number | undefined
  readonly changedRows?: number | undefined
  readonly status?: number | undefined
  /** The path of a file or of an HTTP request. */
  readonly path?: string | undefined
  readonly socket?: Socket | undefined
  /** True if its row gives the number of its socket. */
  readonly showsSocket?: boolean
  /** A circumstance that is no problem in itself. */
  readonly remark?: string | undefined
  /** A payload that is not text, with a character for each byte. It becomes hex once its credentials are masked. */
  readonly binary?: string | undefined
  /** How it differs from the run without faults. */
  readonly change?: 'extra' | 'changed' | undefined
  readonly sentUs?: number | undefined
  /** True if its sender is still connected and has no reply at the end of the run. */
  readonly isAwaited?: boolean | undefined
  /** What it acquired and still holds at the end of the run. */
  readonly holds?: string | undefined
  /** The calls that led to it, including those in packages. */
  readonly stack?: readonly CodeSite[] | undefined
  /** True if it never reached `to`. */
  readonly isLost?: boolean | undefined
  /** True if a part of a lost message did arrive. */
  readonly isCutOff?: boolean | undefined
  /** True if its only problem is that it, or its reply, was on its way when the run ended. */
  readonly isInFlight?: boolean | undefined
  /** True for handshakes and keep-alives, which are hidden at first. */
  readonly isRoutine?: boolean | undefined
  /** True if it must be shown, however many other steps have a problem. */
  readonly isKey?: boolean | undefined
  /** Steps with the same group, such as a request and its response, are shown together. */
  readonly group?: string | undefined
  readonly operation?: number | undefined
  readonly source?: SourceLine | undefined
  readonly details?: readonly Detail[] | undefined
}

/** A step on one line, without its nodes. */
export function stepText({ title, preview, result, problem }: Step): string {
  return [title, preview, result && `-> ${result}`, problem && `(${problem})`].filter(Boolean).join(' ')
}

/** A message that was merely on its way at the end of the run has no problem. */
export function hasProblem({ problem, isInFlight }: Step): boolean {
  return problem !== undefined && isInFlight !== true
}

export function withoutColours(text: string): string {
  return text.replace(/\p{Cc}\[[\d;]*m/gu, '')
}

export function groupsOf<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): readonly (readonly Item[])[] {
  const groups = new Map<unknown, Item[]>()
  for (const item of items) {
    const key = keyOf(item)
    if (!groups.has(key)) groups.set(key, [])
    groups.get(key)!.push(item)
  }
  return [...groups.values()]
}
