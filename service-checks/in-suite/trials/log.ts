/** What has passed between the application and its stores and providers in one trial. */
import { relative, sep } from 'node:path'
import type { CauseStep } from '../../results/finding-cause.ts'
import type { SourceLocation } from '../../../checks/verdict.ts'
import type { JournalStep } from '../../search/data/journal.ts'
import { unique } from '../../search/data/lists.ts'
import type { Hit, SeenStep } from '../../search/data/trial.ts'
import { describeReceived, joinReceived, type Received } from '../../search/run/fake-effects.ts'
import { autocommitOf } from '../../search/run/observations.ts'
import { helperLines, type Line, lineOf, sourceOf, withCode } from '../../search/run/sources.ts'
import type { StoreRequest } from '../../../stores/contract/data-access.ts'
import { readMail } from '../../script/mail.ts'
import type { StepRequest } from '../../../sim/protocols/steps.ts'
import { accessOf, API, type Exchange } from '../hub/link.ts'
import { type Frame, stepIdOf } from '../../agent/protocol.ts'

export interface LoggedExchange extends Exchange {
  readonly step: StepRequest
  readonly service: string
  /** The index of the call that has led to it. */
  readonly call: number | undefined
  readonly isFollowUp: boolean
  reply?: Buffer
}

export interface LogEntry {
  readonly id: string
  readonly kind: 'request' | 'response'
  readonly exchange: LoggedExchange
  readonly atMs: number
}

/** Relative to the folder in which Petrel runs. */
export function lineAt({ file, line }: Frame): Line {
  return { file: relative('.', file).replaceAll(sep, '/'), line }
}

export class TrialLog {
  readonly entries: LogEntry[] = []

  add(exchange: LoggedExchange, kind: LogEntry['kind'], atMs: number): LogEntry {
    const id = stepIdOf(kind, exchange.service, exchange.step.key)
    this.entries.push({ id, kind, exchange, atMs })
    return this.entries.at(-1)!
  }

  /** How often the most frequent step of a call has occurred. */
  mostRepeats(call: number): number {
    const own = this.entries.filter(({ exchange }) => exchange.call === call)
    return Math.max(0, ...Array.from(Map.groupBy(own, ({ id }) => id).values(), ({ length }) => length))
  }

  steps(): SeenStep[] {
    const links = unique(this.entries.map(({ exchange }) => exchange.link))
    return this.entries.map(({ id, kind, exchange, atMs }) => {
      const { step, service: to, link, request } = exchange
      const { key, form, expiresMs } = step
      const isHttp = request.errorResponse !== undefined
      const facts = {
        id,
        kind,
        from: API,
        to,
        key,
        form,
        expiresMs,
        atMs,
        isHttp,
        isSynchronous: request.executed !== undefined,
      }
      // Sizes only tell polls from work, and nothing polls while the suite's timers wait.
      return { ...facts, connection: links.indexOf(link), sizeBytes: 0, ...accessOf(exchange), ...autocommitOf(step) }
    })
  }

  /** The `event` of a step is its position in the log. */
  journal(hit: LogEntry | undefined, isLost: boolean): JournalStep[] {
    const steps = this.steps()
    const sent = this.entries.flatMap((entry, seenAt) => {
      const { step: request, frames = [] } = entry.exchange
      return entry.kind === 'request' ? { entry, seenAt, request, lines: () => frames.map(lineAt) } : []
    })
    const helpers = helperLines(sent)
    return sent.map((one) => {
      const { entry, seenAt, request } = one
      const { exchange } = entry
      const answeredAt = this.entries.findIndex((other) => other.exchange === exchange && other !== entry)
      const reply = exchange.reply && exchange.request.summarize(exchange.reply)
      return {
        ...steps[seenAt]!,
        call: exchange.call,
        name: request.name ?? request.key,
        label: request.label,
        beginsTransaction: request.form === 'begin',
        seenAt,
        answeredAt: answeredAt < 0 ? undefined : answeredAt,
        isHit: exchange === hit?.exchange,
        isLost: isLost && entry === hit,
        isFollowUp: exchange.isFollowUp,
        statement: (request as Partial<StoreRequest>).describe?.(),
        library: exchange.frames?.[0]?.library,
        outcome: reply?.outcome,
        // An injected error may have replaced the reply to a statement that took effect.
        hasFailed: reply?.errorCode !== undefined && !(isLost && exchange === hit?.exchange),
        sent: { node: API, event: seenAt, position: 0 },
        source: sourceOf(one, helpers, process.cwd()),
      }
    })
  }

  /** The lines that have led to the one which a step shows, innermost first. */
  listCallers({ sent, source }: CauseStep): readonly SourceLocation[] {
    const lines = this.entries[sent?.event ?? -1]?.exchange.frames?.map(lineAt) ?? []
    const shownAt = lines.findIndex((line) => source !== undefined && lineOf(line) === lineOf(source))
    return shownAt < 0 ? [] : lines.slice(shownAt + 1).map((line) => withCode(line, process.cwd()))
  }

  withReply(step: CauseStep): CauseStep {
    const { request, reply: bytes } = this.entries[step.sent?.event ?? -1]?.exchange ?? {}
    const reply = bytes && request!.summarize(bytes)
    return reply === undefined || step.role === 'missing' ? step : { ...step, reply }
  }

  /** What the providers would have received, as tables. */
  async effects(idempotencyKeys: readonly string[]): Promise<Received> {
    const received: Received[] = []
    const exchanges = unique(this.entries.map(({ exchange }) => exchange))
    for (const [service, own] of Map.groupBy(exchanges, (exchange) => exchange.service)) {
      const calls = own.flatMap(({ request }) => request.call ?? [])
      const mails = await Promise.all(own.flatMap(({ request }) => request.mail ?? []).map(readMail))
      received.push(describeReceived(service, calls, mails, idempotencyKeys))
    }
    return joinReceived(received)
  }
}

export function describeHit({ kind, exchange: { step, service, frames } }: LogEntry, isAfterResponse: boolean): Hit {
  return {
    step: `${kind === 'response' ? 'the response to ' : ''}${API} -> ${service}: ${step.name ?? step.key}`,
    service,
    isAfterResponse,
    source: frames?.[0] && lineOf(lineAt(frames[0])),
  }
}
