import type { ClientContext, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Journal } from '../../storage/journal.ts'
import type { AnswerLines, PipelineMessage } from '../gateway/messages.ts'
import { newSession, type Session, type SessionRecord } from './session.ts'
import type { Upload } from './uploads.ts'

export interface ClientOptions {
  readonly gateway: NodeId
  /** Maximum number of batches in flight. Default: 8. */
  readonly window?: number
  /** Interval of keep-alives and retransmissions. Default: 10 s. */
  readonly askEveryMs?: Millis
  /** Maximum number of sessions to try for one upload. Default: 3. */
  readonly attempts?: number
  /** Whether to try again after a session has ended without answers. Default: always. */
  readonly retries?: (reason: string, isResumed: boolean) => boolean
}

export interface ClientState {
  readonly journal: Journal
  /** The total number of uploads. */
  readonly uploads: number
  /** The index of the current or next upload. */
  at: number
  attempt: Attempt | null
  /** The results of earlier uploads, by id. */
  readonly results: Map<number, Result>
  /** The offset between upload times and the node's clock, which restarts at 0. */
  offsetMs: Millis
  /** False if a crash interrupted the upload, which the history records as an unknown outcome. */
  isRecorded: boolean
  /** 1 if the client resumed a session after a crash. */
  readonly recovered: number
}

/** The session in which an upload is sent. */
export interface Attempt {
  readonly session: Session
  readonly number: number
  /** Whether the session began before the client's last crash. */
  readonly isResumed?: boolean
  /** The index of the next batch to send. */
  given: number
  /** The result lines received so far. */
  answers: AnswerLines
  /** The complete results, once they are persisted. */
  json: string | null
}

export interface Result {
  /** The results as JSON, or null if the upload failed. */
  readonly json: string | null
  readonly reason: string
}

/** A record of the client's journal. */
export type ClientRecord =
  | SessionRecord
  | { readonly kind: 'session'; readonly id: number; readonly name: string; readonly attempt: number }
  | { readonly kind: 'answers'; readonly json: string }
  | { readonly kind: 'result'; readonly id: number; readonly result: Result }

export type ClientTimer = 'next' | 'ask'

/** Everything that an event handler needs. */
export interface Client {
  readonly uploads: readonly Upload[]
  readonly options: Required<ClientOptions>
  readonly state: ClientState
  readonly ctx: ClientContext<PipelineMessage, ClientTimer>
}

export function newAttempt(name: string, number: number, isResumed: boolean): Attempt {
  return { session: newSession(name), number, isResumed, given: 0, answers: {}, json: null }
}
