/** What a client or an operator can do in a deployed run. */
import { DEPLOYED_MOMENTS } from '../../../explore/plan/deployed/moments.ts'
import type { Program } from '../../../nodejs/host/program.ts'
import type { HttpRequest } from '../../../nodes/system/http/messages.ts'
import type { Millis, NodeId, PlainData } from '../../../sim/machine/machine.ts'
import { describeReply, type Endpoint, exchange, type Reply } from './http.ts'
import { lastMessageIn } from './programs.ts'
import type { Job, Site } from './site.ts'
import { judgeStatus } from './statuses.ts'

/** How an operation has ended. `fail` promises that it had no effect. */
export type Result =
  | { readonly outcome: 'ok'; readonly output: PlainData }
  | { readonly outcome: 'fail' | 'info'; readonly reason: string }

export interface CommandResult {
  /** Undefined if the process was killed. */
  readonly exitCode: number | undefined
  /** Its standard output and standard error. */
  readonly lines: readonly string[]
}

/** Longer than any deployed timeout, so that the statuses which follow those reach the client. */
export const REQUEST_TIMEOUT_MS = 15_000
/** How long anything may take once the faults have ended. */
export const PATIENCE_MS = 90_000
const POLL_MS = 20
const FIRST_RETRY_MS = 250
const MAX_RETRY_MS = 8000
/** No workload has operations with these ids. */
const FIRST_OWN_OPERATION = 1_000_000

export class Actor {
  readonly site: Site
  readonly program: Program

  constructor(site: Site, program: Program) {
    this.site = site
    this.program = program
  }

  get nowMs(): Millis {
    return this.site.world.nowMs
  }

  async sleepUntil(atMs: Millis): Promise<void> {
    if (atMs > this.nowMs) await this.program.sleep(atMs - this.nowMs)
  }

  async waitFor(isReady: () => boolean): Promise<void> {
    while (!isReady()) await this.program.sleep(POLL_MS)
  }

  /** Fails the run. */
  report(property: string, shape: string, summary: string): void {
    this.site.report(this.program.ctx.self, { property, shape, summary })
  }

  async request(endpoint: Endpoint, request: HttpRequest, timeoutMs: Millis = REQUEST_TIMEOUT_MS): Promise<Reply> {
    const onSent = (): void => {
      if (request.method !== 'GET') this.site.announce(endpoint.host, DEPLOYED_MOMENTS.request)
    }
    const reply = await exchange(this.program, endpoint, request, { timeoutMs, onSent })
    const { statuses, host } = endpoint
    if (reply.status === undefined || statuses === undefined) return reply
    const breach = judgeStatus(reply, {
      exchange: `${request.method} ${request.path.slice(0, 60)} at ${host} got ${describeReply(reply)}`,
      documented: statuses,
      hasHadDiskFault: this.site.hasHadDiskFault(host),
    })
    if (breach !== undefined) this.site.report(this.program.ctx.self, breach)
    return reply
  }

  /** Runs `petrel` on a host, where faults can strike it. */
  async command(host: NodeId, words: readonly string[], more?: Pick<Job, 'input' | 'excuses'>): Promise<CommandResult> {
    const { site } = this
    this.program.ctx.note(`runs petrel ${words.join(' ')} on ${host}`)
    site.start(host, { kind: 'command', words, ...more })
    await this.waitFor(() => site.hasEnded(host))
    const result = { exitCode: site.exitCodeOf(host), lines: site.outputOf(host) }
    if (result.exitCode === 0) {
      // A power loss can strike before anyone has used what the command has written.
      site.announce(host, DEPLOYED_MOMENTS.success)
      await this.program.sleep(POLL_MS)
    }
    return result
  }

  /** Adds an operation that no plan has to the history. Returns its id. */
  invoke(input: PlainData): number {
    const id = FIRST_OWN_OPERATION + this.site.world.history.operations.length
    this.program.ctx.history.invoke(id, input)
    return id
  }

  end(id: number, result: Result): void {
    const { history } = this.program.ctx
    if (result.outcome === 'ok') history.ok(id, result.output)
    else history[result.outcome](id, result.reason)
  }

  /**
   * Repeats an attempt until it returns no problem. If it still has one long after the faults, the run fails.
   *
   * @param goal what should happen, such as `n1 is ready`
   */
  async insist(property: string, goal: string, attempt: () => Promise<string | undefined>): Promise<void> {
    const deadlineMs = Math.max(this.nowMs, this.site.world.faultDriver.calmAtMs) + PATIENCE_MS
    for (let waitMs = FIRST_RETRY_MS; ; waitMs = Math.min(2 * waitMs, MAX_RETRY_MS)) {
      const problem = await attempt()
      if (problem === undefined) return
      const summary = `${PATIENCE_MS / 1000} s without faults have passed, and it is still not so that ${goal}: ${problem}`
      if (this.nowMs > deadlineMs) return this.report(property, goal.replaceAll(/\d+/g, ''), summary)
      await this.program.sleep(waitMs)
    }
  }
}

export function describeCommand({ exitCode, lines }: CommandResult): string {
  const ending = exitCode === undefined ? 'it was killed' : `exit code ${exitCode}`
  const { reason, error } = printedDocument<{ reason?: string; error?: string }>({ exitCode, lines }) ?? {}
  return `${ending}: ${reason ?? error ?? lastMessageIn(lines)}`
}

/** What a command has printed for `--json`. Undefined if it did not get that far. */
export function printedDocument<Document>({ lines }: CommandResult): Document | undefined {
  const [first, last] = [lines.indexOf('{'), lines.lastIndexOf('}')]
  return first < 0 || last < 0 ? undefined : (JSON.parse(lines.slice(first, last + 1).join('\n')) as Document)
}

/** The meaning of a reply that is no answer to its request. */
export function failureOfReply(reply: Reply): Result {
  const reason = describeReply(reply)
  if (reply.status === undefined) return { outcome: reply.mayHaveArrived ? 'info' : 'fail', reason }
  return { outcome: reply.status < 500 || reply.status === 503 || reply.status === 507 ? 'fail' : 'info', reason }
}

/** The same for `petrel client`. Undefined for the codes 0 and 1, which are answers. */
export function failureOfCommand(result: CommandResult): Result | undefined {
  const { exitCode } = result
  if (exitCode === 0 || exitCode === 1) return undefined
  return { outcome: exitCode === 69 ? 'fail' : 'info', reason: describeCommand(result) }
}

/** For `insist`. */
export function problemOf(result: Result): string | undefined {
  return result.outcome === 'ok' ? undefined : result.reason
}
