import type { PlainData } from '../../sim/machine/machine.ts'

/** A line of a node's output: a structured log entry or plain text. */
export type LogLine =
  | { readonly kind: 'entry'; readonly message: string; readonly fields: Readonly<Record<string, unknown>> }
  | { readonly kind: 'words'; readonly text: string }

export function readLogLine(text: string): LogLine {
  if (text.startsWith('{')) {
    try {
      const { msg, ...fields } = JSON.parse(text) as Record<string, unknown>
      if (typeof msg === 'string') return { kind: 'entry', message: msg, fields }
    } catch {
      // Plain text that happens to start with a brace.
    }
  }
  return { kind: 'words', text: text.replace(/^petrel: /, '') }
}

/** Extracts the `ctx.note` event from a log entry, if it has one. */
export function noteOf(line: LogLine): { readonly event: string; readonly detail: PlainData } | undefined {
  if (line.kind !== 'entry' || typeof line.fields['note'] !== 'string') return undefined
  return { event: line.fields['note'], detail: (line.fields['detail'] ?? {}) as PlainData }
}
