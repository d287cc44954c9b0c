import { closeSync, openSync, readdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { serialize } from 'node:v8'
import { encodePlain } from '../../sim/encoding/encoding.ts'
import type { Millis, PlainData } from '../../sim/machine/machine.ts'
import type {
  Answer,
  EncodedMessage,
  Incarnation,
  Input,
  InputTap,
  Look,
  Output,
} from '../host/incarnation/input-tap.ts'
import { appendWhole } from '../disk/append-whole.ts'
import { protectFolder, protectNamedFolder } from '../disk/protect-folder.ts'
import { petrelVersion } from '../installation/version.ts'
import { EventWriter } from './segments/event-writer.ts'
import { recordedCodeHash } from './code.ts'
import { folderOf, FORMAT_VERSION, MAGIC, RecordKind, segmentName, type SegmentHead } from './segments/layout.ts'

export interface RecordOptions {
  /** The system's name, such as `raft-kv`. A replay uses it to recreate the machine. */
  readonly system: string
  /** The configuration the machine was created with, as plain data. */
  readonly configuration: PlainData
  /**
   * The module you pass to `petrel replay --machines`. It and its imports are hashed along with Petrel's own code, so a
   * replay can report that the code has changed.
   */
  readonly codeFile?: string
  /** The size at which a new segment file is started. */
  readonly segmentBytes?: number
  /** The maximum size of a node's recording. The oldest segments are deleted first; the newest is always kept. */
  readonly mostBytes?: number
  /** Called with an error message if recording fails. The node keeps running. */
  readonly onProblem?: ((sentence: string) => void) | undefined
}

const MEBIBYTE = 1024 * 1024
const SEGMENT_BYTES = 16 * MEBIBYTE
const MAX_BYTES = 256 * MEBIBYTE
/**
 * Within the size limit, a segment holds up to this many event bytes per snapshot byte, to amortize large snapshots.
 */
const EVENTS_PER_IMAGE = 5
const MIN_SEGMENTS = 3
/** Limits on buffering events that have had no external effect yet. */
const FLUSH_MS = 50
const MAX_WAITING_BYTES = MEBIBYTE

/**
 * Records a hosted machine to a folder. Pass a new recorder as the `tap` option of each `hostMachine` call. If the
 * process is killed, every event that had an effect is kept. A power loss may lose the end of the recording.
 */
export function recordTo(directory: string, options: RecordOptions): InputTap {
  return new FlightRecorder(directory, options)
}

class FlightRecorder implements InputTap {
  private readonly directory: string
  private readonly options: RecordOptions
  private readonly events = new EventWriter()
  private incarnation!: Incarnation
  private look!: Look
  private readonly code: string
  private folder = ''
  private name = ''
  private fd: number | undefined
  private segment = 0
  private firstEvent = 1
  private eventCount = 0
  private written = 0
  private fullBytes = 0
  private flushing: NodeJS.Timeout | undefined

  constructor(directory: string, options: RecordOptions) {
    this.directory = directory
    this.options = options
    this.code = recordedCodeHash(options.codeFile)
  }

  readonly began = (incarnation: Incarnation, look: Look): void => {
    this.incarnation = incarnation
    this.look = look
    this.folder = join(this.directory, folderOf(incarnation.self))
    this.name = `${incarnation.startedAt}-${incarnation.seed.toString(16)}`
    this.events.wallClock = incarnation.startedAt
    this.attempt(() => {
      protectRecording(this.directory)
      protectFolder(this.folder)
      this.openSegment()
    })
  }

  readonly input = (input: Input, now: Millis, wallClock: Millis): void => {
    if (this.fd === undefined) return
    if (this.written + this.events.length > this.fullBytes) this.attempt(() => this.rotate())
    this.eventCount++
    this.events.input(input, now, wallClock)
    this.flushing ??= setTimeout(this.flush, FLUSH_MS)
  }

  readonly answered = (answer: Answer): void => {
    if (this.fd !== undefined) this.events.answered(answer)
  }

  readonly said = (output: Output, encoded?: EncodedMessage): void => {
    if (this.fd !== undefined) this.events.said(output, encoded)
  }

  readonly handled = (error: Error | undefined): void => {
    if (this.fd === undefined) return
    this.events.handled(error)
    if (this.events.length > MAX_WAITING_BYTES) this.write()
  }

  readonly keep = (): void => {
    if (this.fd !== undefined) this.write()
  }

  readonly ended = (reason: string): void => {
    if (this.fd === undefined) return
    this.events.ended(reason)
    this.write()
    this.close()
  }

  private readonly flush = (): void => {
    this.flushing = undefined
    this.keep()
  }

  private write(): void {
    this.attempt(() => this.events.take((bytes) => this.writeAll(bytes)))
  }

  private writeAll(bytes: Uint8Array): void {
    appendWhole(this.fd!, this.written, bytes)
    this.written += bytes.length
  }

  private rotate(): void {
    this.events.take((bytes) => this.writeAll(bytes))
    closeSync(this.fd!)
    this.fd = undefined
    this.segment++
    this.firstEvent = this.eventCount + 1
    this.openSegment()
  }

  private openSegment(): void {
    const path = join(this.folder, segmentName(this.name, this.segment))
    this.fd = openSync(path, 'wx', 0o600)
    this.written = 0
    try {
      this.beginSegment()
    } catch (error) {
      // A segment with an incomplete header is useless.
      rmSync(path, { force: true })
      throw error
    }
    this.dropOldest()
  }

  private beginSegment(): void {
    const { events, look } = this
    this.writeAll(Buffer.from(`${MAGIC}${String.fromCharCode(FORMAT_VERSION)}`, 'latin1'))
    events.whole(RecordKind.head, encodePlain(this.head() as unknown as PlainData))
    const image = {
      state: this.segment === 0 ? undefined : look.state(),
      timers: look.timers(),
      draws: look.draws(),
      files: look.files(),
      waiting: look.waiting(),
    }
    events.whole(RecordKind.image, serialize(image))
    events.take((bytes) => this.writeAll(bytes))
    this.fullBytes = this.written + this.maxEventBytes(this.written)
  }

  private maxEventBytes(imageBytes: number): number {
    const { segmentBytes = SEGMENT_BYTES, mostBytes = MAX_BYTES } = this.options
    const withinBounds = Math.max(imageBytes, mostBytes / MIN_SEGMENTS - imageBytes)
    return Math.max(segmentBytes, Math.min(EVENTS_PER_IMAGE * imageBytes, withinBounds))
  }

  private head(): SegmentHead {
    const { incarnation, options, events } = this
    return {
      self: incarnation.self,
      system: options.system,
      configuration: options.configuration,
      code: this.code,
      petrel: petrelVersion(),
      node: process.version,
      seed: incarnation.seed,
      startedAt: incarnation.startedAt,
      segment: this.segment,
      firstEvent: this.firstEvent,
      nowUs: events.nowUs,
      wallClock: events.wallClock,
    }
  }

  private dropOldest(): void {
    const { mostBytes = MAX_BYTES } = this.options
    const segments = readdirSync(this.folder)
      .filter((name) => name.endsWith('.rec'))
      .sort()
      .map((name) => ({ path: join(this.folder, name), bytes: statSync(join(this.folder, name)).size }))
    let total = segments.reduce((sum, { bytes }) => sum + bytes, 0)
    for (const { path, bytes } of segments.slice(0, -1)) {
      if (total <= mostBytes) return
      rmSync(path)
      total -= bytes
    }
  }

  /** Stops recording on an error, instead of crashing the node. */
  private attempt(work: () => void): void {
    try {
      work()
    } catch (error) {
      this.options.onProblem?.(
        `recording of ${this.incarnation.self} stopped at event ${this.eventCount}: ${(error as Error).message}`,
      )
      this.close()
    }
  }

  private close(): void {
    clearTimeout(this.flushing)
    if (this.fd !== undefined) closeSync(this.fd)
    this.fd = undefined
  }
}

/** Creates the folder of a recording, which holds every value that its nodes have stored. */
export function protectRecording(directory: string): void {
  protectNamedFolder(directory, ['*.rec'])
}
