import { encodePlain } from '../../sim/encoding/encoding.ts'
import type { NodeId, PlainData } from '../../sim/machine/machine.ts'
import type { DiskOperation } from '../../runtime/disk/disk-queue.ts'
import { Files } from '../../runtime/recording/replay/files.ts'
import type { Effect } from '../../runtime/recording/replay/replay-node.ts'

/** A message sent by a handler. */
export interface SaidMessage {
  readonly kind: 'send'
  readonly to: NodeId
  readonly type: string
  /** The message as encoded at the time of sending. */
  readonly bytes: Uint8Array
}

/** An output that can wait behind a sync. */
export type Waiting =
  | DiskOperation
  | { readonly kind: 'sync' }
  | { readonly kind: 'exit'; readonly reason: string }
  | SaidMessage

/**
 * Reconstructs which of a recorded node's outputs had been performed and which writes were durable. It mirrors
 * `FileDisk`: a sync is a barrier, and queued appends can share it. The recording shows when each sync ended.
 */
export class RecordedOutputs {
  private readonly durable: Files
  private readonly onSent: (message: SaidMessage) => void
  /** Writes that are performed but not durable. The pending sync includes the first `covered` of them. */
  private carriedOut: DiskOperation[] = []
  private covered = 0
  private isSyncing = false
  /** Whether files from an earlier process are still waiting for the first sync. */
  private hasFound: boolean
  private waiting: Waiting[] = []
  /** False if the recording began with queued output. Every sync is then treated as instantaneous. */
  readonly isKnown: boolean
  /** The reason for the node's exit, once that has taken effect. */
  exitReason: string | undefined

  constructor(
    files: ReadonlyMap<string, Uint8Array>,
    begins: { readonly atStart: boolean; readonly waiting: number },
    onSent: (message: SaidMessage) => void,
  ) {
    this.durable = new Files(files)
    this.hasFound = begins.atStart && files.size > 0
    this.isKnown = begins.waiting === 0
    this.onSent = onSent
  }

  /** Queues the effects of a handler that returned. */
  emit(effects: readonly Effect[]): void {
    for (const effect of effects) this.waiting.push(copyOf(effect))
    if (!this.isSyncing) this.drain()
  }

  /** For a handler that threw, keeps the writes before its first sync and discards the rest. */
  abandon(effects: readonly Effect[]): void {
    for (const effect of this.isSyncing ? [] : effects) {
      if (effect.kind === 'sync' && this.isDirty) return
      if (effect.kind !== 'sync' && effect.kind !== 'send' && effect.kind !== 'exit') this.perform(effect)
    }
  }

  /** Completes the pending sync. */
  synced(): void {
    if (!this.isSyncing) return
    this.isSyncing = false
    for (const operation of this.carriedOut.splice(0, this.covered)) this.durable.perform(operation)
    this.drain()
  }

  /** Completes all syncs. Used when the node receives its own message that this model still has queued. */
  catchUp(): void {
    while (this.isSyncing) this.synced()
  }

  /** Returns the durable contents of the files. */
  durableFiles(): ReadonlyMap<string, Uint8Array> {
    return this.durable.image()
  }

  /** Returns the files as a kill would leave them, with unsynced writes but without queued ones. */
  filesAfterKill(): ReadonlyMap<string, Uint8Array> {
    const files = new Files(this.durable.image())
    for (const operation of this.carriedOut) files.perform(operation)
    return files.image()
  }

  /** Returns the unsynced and queued output in program order, including the pending sync. */
  unfinished(): readonly Waiting[] {
    const sync = this.isSyncing ? [{ kind: 'sync' } as const] : []
    return [...this.carriedOut, ...sync, ...this.waiting]
  }

  private get isDirty(): boolean {
    return this.hasFound || this.carriedOut.length > 0
  }

  private drain(): void {
    let done = 0
    while (done < this.waiting.length && !this.isSyncing) {
      const output = this.waiting[done++]!
      if (output.kind === 'sync') this.beginSync(done)
      else if (output.kind === 'send') this.onSent(output)
      else if (output.kind === 'exit') this.exitReason = output.reason
      else this.perform(output)
    }
    this.waiting.splice(0, done)
  }

  private perform(operation: DiskOperation): void {
    if (this.isKnown) this.carriedOut.push(operation)
    else this.durable.perform(operation)
  }

  private beginSync(from: number): void {
    if (!this.isKnown || !this.isDirty) return
    this.shareSync(from)
    this.hasFound = false
    this.isSyncing = true
    this.covered = this.carriedOut.length
  }

  /** Group commit: queued appends join the sync if all unsynced changes are appends to the same file. */
  private shareSync(from: number): void {
    const path = this.onlyAppendsTo
    if (path === undefined) return
    for (let i = from; i < this.waiting.length; i++) {
      const output = this.waiting[i]!
      if (output.kind === 'sync' || output.kind === 'send' || output.kind === 'exit') continue
      if (output.kind !== 'write' || !output.append || output.path !== path) return
      this.carriedOut.push(output)
      this.waiting.splice(i--, 1)
    }
  }

  private get onlyAppendsTo(): string | undefined {
    const path = this.carriedOut[0]?.path
    const isAppend = (operation: DiskOperation): boolean =>
      operation.kind === 'write' && operation.append && operation.path === path
    return !this.hasFound && path !== undefined && this.durable.has(path) && this.carriedOut.every(isAppend)
      ? path
      : undefined
  }
}

/** Copies an effect, because the machine may reuse its buffer or modify its message. */
function copyOf(effect: Effect): Waiting {
  switch (effect.kind) {
    case 'send':
      return {
        kind: 'send',
        to: effect.to,
        type: effect.message.type,
        bytes: encodePlain(effect.message as unknown as PlainData),
      }
    case 'write':
      return { ...effect, bytes: new Uint8Array(effect.bytes) }
    case 'exit':
      return { kind: 'exit', reason: effect.reason }
    default:
      return effect
  }
}
