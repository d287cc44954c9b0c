import type { SourceLine } from '../machine/kernel.ts'

export interface FileChange {
  readonly call: 'append' | 'write' | 'truncate' | 'rename' | 'remove' | 'link'
  readonly path: string
  readonly to?: string
  readonly offset?: number
  /** The number of bytes written, or the length after a truncation. */
  readonly length?: number
  /** The start of the data. */
  readonly bytes?: Uint8Array
}

export type IoCall =
  | {
      readonly call: 'connect'
      readonly socket: number
      readonly to: string
      readonly port: number
      readonly ownPort: number
    }
  | { readonly call: 'send'; readonly socket: number; readonly bytes: Uint8Array }
  | { readonly call: 'close'; readonly socket: number }
  | { readonly call: 'fsync'; readonly path: string | undefined }
  /** A tab used a lock, a channel or its storage. */
  | { readonly call: 'browser'; readonly title: string; readonly preview: string | undefined }
  /** A power loss undid all or part of a change that was not durable. */
  | { readonly call: 'discard'; readonly change: FileChange; readonly isPartial: boolean }
  | FileChange

/** A socket or file operation of a program. It is kept for reports and is not part of the trace hash. */
export type IoRecord = IoCall & { readonly node: string; readonly source?: SourceLine | undefined }
