import type { ClientMachine } from '../../../sim/machine/machine.ts'
import { appendRecord, syncJournal } from '../../storage/journal.ts'
import { randomUuid } from '../../uuid.ts'
import type { AnswerLines, Answers, GatewayMessage, PipelineMessage } from '../gateway/messages.ts'
import { recoverClient } from './recovery.ts'
import { ask, give, goOnFrom, hear, leave, reconnected, type SessionMeans } from './session.ts'
import {
  type Attempt,
  type Client,
  type ClientOptions,
  type ClientRecord,
  type ClientState,
  type ClientTimer,
  newAttempt,
  type Result,
} from './state.ts'
import type { Upload } from './uploads.ts'

const DEFAULTS = { window: 8, askEveryMs: 10_000, attempts: 3, retries: () => true }

/**
 * A pipeline client that sends each upload in its own session. After a crash it resumes the session with the same batch
 * ids.
 */
export function pipelineClient(
  uploads: readonly Upload[],
  configuration: ClientOptions,
): ClientMachine<ClientState, PipelineMessage, ClientTimer> {
  const options = { ...DEFAULTS, ...configuration }
  const clientOf = (state: ClientState, ctx: Client['ctx']): Client => ({ uploads, options, state, ctx })
  return {
    start: (ctx) => {
      const state = recoverClient(ctx.disk, uploads)
      const client = clientOf(state, ctx)
      if (state.attempt === null) planNext(client)
      else ask(state.attempt.session, meansOf(client))
      return state
    },
    onMessage: (state, ctx, from, message) => {
      const { attempt } = state
      if (from !== options.gateway || attempt === null) return
      const heard = message as GatewayMessage
      if (heard.session === attempt.session.name) onGatewayMessage(clientOf(state, ctx), attempt, heard)
    },
    onTimer: (state, ctx, timer) => {
      const client = clientOf(state, ctx)
      if (timer === 'ask') {
        if (state.attempt !== null) ask(state.attempt.session, meansOf(client))
        return
      }
      const { id, input } = uploads[state.at]!
      if (!ctx.history.begun(id)) {
        ctx.history.invoke(id, input)
        state.isRecorded = true
      }
      begin(client, 1)
    },
    onPeer: (state, ctx, peer, status) => {
      if (peer === options.gateway && state.attempt !== null)
        reconnected(state.attempt.session, meansOf(clientOf(state, ctx)), status)
    },
  }
}

function meansOf({ options, state, ctx }: Client): SessionMeans {
  return { options, journal: state.journal, ctx }
}

/** Schedules the next upload at its planned time, or now if that has passed. */
function planNext({ uploads, state, ctx }: Client): void {
  const upload = uploads[state.at]
  if (upload === undefined) return
  // A restart resets the clock, so reschedule the remaining uploads from now.
  if (ctx.now === 0) state.offsetMs = state.at === 0 ? 0 : upload.atMs
  ctx.setTimer('next', Math.max(0, upload.atMs - state.offsetMs - ctx.now))
}

/** Starts a session, and persists its id before contacting the gateway. */
function begin(client: Client, number: number): void {
  const { state, ctx, uploads } = client
  const name = randomUuid(ctx.random.named('sessions'))
  state.attempt = newAttempt(name, number, false)
  persist(client, { kind: 'session', id: uploads[state.at]!.id, name, attempt: number })
  ask(state.attempt.session, meansOf(client))
}

function onGatewayMessage(client: Client, attempt: Attempt, message: GatewayMessage): void {
  const update = hear(attempt.session, meansOf(client), message)
  // A refusal needs no handling, because the `ask` timer retries.
  if (update?.type === 'session.opened' || update?.type === 'session.taken') sendMore(client, attempt)
  else if (update?.type === 'session.answers') keepAnswers(client, attempt, update)
  else if (update?.type === 'session.over') over(client, attempt, update.reason)
}

function sendMore(client: Client, attempt: Attempt): void {
  const { uploads, options, state } = client
  const { session } = attempt
  const { batches } = uploads[state.at]!
  while (attempt.given < batches.length && session.waiting.size < options.window)
    give(session, meansOf(client), batches[attempt.given++]!)
}

function keepAnswers(client: Client, attempt: Attempt, { part, isLast, json }: Answers): void {
  attempt.answers = joined(attempt.answers, JSON.parse(json) as AnswerLines)
  if (!isLast) {
    goOnFrom(attempt.session, meansOf(client), part + 1)
    return
  }
  attempt.json = JSON.stringify(attempt.answers)
  persist(client, { kind: 'answers', json: attempt.json })
  leave(attempt.session, meansOf(client), true)
}

function joined(lines: AnswerLines, more: AnswerLines): AnswerLines {
  const added = Object.entries(more).map(([name, some]) => [name, [...(lines[name] ?? []), ...some]])
  return { ...lines, ...Object.fromEntries(added) }
}

function over(client: Client, { json, number, isResumed = false }: Attempt, reason: string): void {
  const { attempts, retries } = client.options
  if (json === null && number < attempts && retries(reason, isResumed)) begin(client, number + 1)
  else end(client, { json, reason })
}

function end(client: Client, result: Result): void {
  const { uploads, state, ctx } = client
  const { id } = uploads[state.at++]!
  state.attempt = null
  state.results.set(id, result)
  persist(client, { kind: 'result', id, result })
  if (state.isRecorded) {
    if (result.json === null) ctx.history.fail(id, result.reason)
    else ctx.history.ok(id, JSON.parse(result.json))
  }
  state.isRecorded = false
  ctx.cancelTimer('ask')
  planNext(client)
}

/** Persists a record. Messages sent after this call wait for the sync. */
function persist({ state, ctx }: Client, record: ClientRecord): void {
  appendRecord(state.journal, ctx.disk, record)
  syncJournal(state.journal, ctx.disk)
}
