import type { Millis, NodeId } from '../machine/machine.ts'

/** What users and browsers do to a tab. Other nodes ignore these faults. */
export type TabFault = { readonly node: NodeId; readonly atMs: Millis } &
  /** Closes the tab, and opens a new one later. An `abrupt` close has no events, as when the browser discards a tab. */
  (
    | { readonly kind: 'close'; readonly restartAfterMs: Millis; readonly abrupt?: boolean }
    /** Loads the page again. The tab keeps its `sessionStorage`. */
    | { readonly kind: 'reload' }
    /** Hides the tab and suspends its tasks. It keeps its locks, and still gets the messages of its channels. */
    | { readonly kind: 'freeze'; readonly forMs: Millis }
    /** Takes the network from all tabs of the tab's profile. */
    | { readonly kind: 'offline'; readonly forMs: Millis }
  )

export const TAB_FAULT_KINDS = ['close', 'reload', 'freeze', 'offline'] as const satisfies readonly TabFault['kind'][]

export function isTabFault<Any extends { readonly kind: string }>(fault: Any): fault is Extract<Any, TabFault> {
  return (TAB_FAULT_KINDS as readonly string[]).includes(fault.kind)
}

/** The steps of a tab after which a fault can be aimed. Each is a trigger, as a trace note is. */
export const TAB_STEPS = {
  grant: 'a lock was granted',
  write: 'localStorage was written',
  post: 'a message was posted',
  receipt: 'a posted message arrived',
  request: 'a tab called fetch',
} as const

export type TabStep = (typeof TAB_STEPS)[keyof typeof TAB_STEPS]

/** The timer by which a tab learns of a fault. */
export type TabSignal = { readonly type: 'tab signal'; readonly signal: 'unload' | 'freeze' | 'resume' | 'network' }

/** The timer on which a node runs a task of the browser. */
export type BrowserTask = { readonly type: 'browser task'; readonly id: number; readonly ignoresFreeze: boolean }

export interface TabStatus {
  readonly isOnline: boolean
  /** How often the tab has been closed. A reload continues the session. */
  readonly session: number
}

/** The role of the browsers' own processes, which get no faults. No role of a user can have this name. */
export const BROWSER_ROLE = '(browser)'
