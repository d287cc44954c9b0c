import type { FileChange, IoCall, IoRecord } from '../events/io.ts'
import type { TraceRecorder } from '../events/run-record.ts'
import type { ProcessProbe, SourceLine } from '../machine/kernel.ts'
import type { Write } from '../node/write.ts'
import type { Trace } from '../events/trace.ts'
import type { SimulatedNode } from '../node/node.ts'
import { secretValues } from './secret-variables.ts'

const MAX_WRITE_BYTES = 16_384

/**
 * Adds the I/O of programs to a trace. The source line is known when a call is made, but the call is recorded only when it
 * takes effect, because a crash may come in between.
 */
export class IoCapture {
  /** For each node that runs a program, a function that returns the line it is executing. */
  readonly locators = new Map<string, () => SourceLine | undefined>()
  private readonly probes = new Map<string, ProcessProbe>()
  private readonly secrets = new Map<string, string>()
  /**
   * Whether to capture stacks across promises. That is slow and limited, so a run may turn it off during its set-up.
   */
  followsPromises = true
  /** The line that made the call which is taking effect. */
  lastSource: SourceLine | undefined
  private readonly records = new WeakMap<object, IoRecord>()
  private readonly recorder: TraceRecorder

  constructor(recorder: TraceRecorder) {
    this.recorder = recorder
  }

  started(node: string, probe: ProcessProbe): void {
    this.collectSecrets(this.probes.get(node))
    this.probes.set(node, probe)
    this.locators.set(node, probe.locate)
  }

  /** Adds the present state of the programs, if there are any. */
  withProcesses(trace: Trace, nodes: readonly SimulatedNode[], listHalfOpen?: () => Trace['halfOpen']): Trace {
    if (this.probes.size === 0) return trace
    const processes = nodes.flatMap((node) => {
      const { id, up } = node
      const probe = this.probes.get(id)
      this.collectSecrets(probe)
      return probe === undefined
        ? []
        : [{ node: id, isUp: up, notices: node.listCaveats(), awaits: up ? probe.pendingAwaits() : [] }]
    })
    return { ...trace, processes, halfOpen: listHalfOpen?.(), secrets: this.secrets }
  }

  /** Adds secrets to mask. `values` maps each secret to the name that becomes its mask. */
  addSecrets(values: ReadonlyMap<string, string>): void {
    for (const [value, name] of values) if (!this.secrets.has(value)) this.secrets.set(value, name)
  }

  private collectSecrets(probe: ProcessProbe | undefined): void {
    for (const [value, name] of secretValues(probe?.environment() ?? {})) this.secrets.set(value, name)
  }

  requested(node: string, key: object, call: IoCall): void {
    this.records.set(key, { ...call, node, source: this.locators.get(node)?.() })
  }

  requestedWrite(node: string, write: Write): void {
    if (this.locators.has(node)) this.requested(node, write, changeOf(write))
  }

  /** Records a call that takes effect at once. */
  add(record: IoRecord): void {
    this.recorder.io(record)
  }

  performed(key: unknown): void {
    const record = this.records.get(key as object)
    this.lastSource = record?.source
    if (record !== undefined) this.recorder.io(record)
  }

  /** `isTorn`: the file already contains whatever part of the write survived, which may be all or nothing. */
  discarded(write: Write, isTorn: boolean): void {
    const record = this.records.get(write)
    if (record === undefined) return
    let isPartial = false
    if (isTorn && 'bytes' in write) {
      const { file, offset, bytes, before } = write
      const survived = (byte: number, index: number): boolean =>
        offset + index < file.length && file.bytes[offset + index] === byte
      if (bytes.every(survived)) return
      isPartial = bytes.some((byte, index) => survived(byte, index) && byte !== (before[index] ?? 0))
    }
    const { node, source, ...change } = record
    this.recorder.io({ call: 'discard', node, source, change: change as FileChange, isPartial })
  }
}

function changeOf(write: Write): FileChange {
  const { kind: call, path } = write
  if (write.kind === 'rename') return { call, path, to: write.to }
  if (write.kind === 'truncate') return { call, path, length: write.length }
  if (!('bytes' in write)) return { call, path }
  // Copied, because the program may reuse its buffer.
  const bytes = new Uint8Array(write.bytes.subarray(0, MAX_WRITE_BYTES))
  return { call, path, offset: write.offset, length: write.bytes.length, bytes }
}
