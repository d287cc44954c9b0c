/** Plays one journey in one world. */
import { messageOf } from '../../../nodejs/client-errors.ts'
import { processOf } from '../../../nodejs/machine.ts'
import type { Variables } from '../../../sim/process/secret-variables.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { HANG_MS } from '../../search/data/trial.ts'
import { within } from '../../simulated/call.ts'
import type { ScriptRun } from '../../script/script-run.ts'
import { queryContext } from '../../script/service-handle.ts'
import type { StoreQuery } from '../../../stores/contract/service-provider.ts'
import type { Replica } from '../../script/services.ts'
import type { Simulation } from '../../script/types.ts'
import { DATABASE_KINDS, type Message } from '../format/journey.ts'
import { type Leaf, mapFixtures, mapLeaves } from '../format/leaves.ts'
import { MAIL_PATH, mailValues } from '../format/mail-values.ts'
import { filling } from '../format/references.ts'
import { hasGraphqlErrors, responseValues } from '../format/response-values.ts'
import { graphqlOperationOf, redirectOf } from '../format/routes.ts'
import type { Catalogue, PlannedRequest } from './catalogue.ts'
import { RequestBuilder } from './request-builder.ts'
import { SecretValues, Unresolved } from './secrets.ts'
import { send } from './send.ts'
import type { JourneysSetup } from './types.ts'

/** What all runs of a check share. */
export interface Subject {
  readonly setup: JourneysSetup<unknown>
  readonly catalogue: Catalogue
  /** The variables of the test's process that journeys name. */
  readonly variables: Variables
}

export interface Answer {
  /** Undefined if there was no response. `text` is then the error. */
  readonly status: number | undefined
  readonly redirect?: string | undefined
  readonly hasErrors: boolean
  readonly isOk: boolean
  readonly text: string
  readonly values: ReadonlyMap<string, Leaf>
}

/** Lets a service finish what it does right after a response. */
const AFTER_REQUEST_MS = 200
/** A job that sends mail polls its queue more often than this. */
const MAX_MAIL_DELAY_MS = 10_000
/** Lets a service connect, and create its indexes or tables, before its data is replaced. */
export const WARM_UP_MS = 2000

export function queryOf(run: ScriptRun, { plan: { name, provider } }: Replica): StoreQuery {
  return async <Result>(statement: string, parameters?: readonly unknown[]) =>
    (await provider!.query!(queryContext(run, name), statement, parameters)) as Result
}

function targetOf(
  { services, world }: ScriptRun,
  { baseUrl, fakes = [] }: JourneysSetup<unknown>,
): { url: string; replica: Replica } {
  if (baseUrl !== undefined)
    return { url: baseUrl.replace(/\/$/, ''), replica: services.named(new URL(baseUrl).hostname)[0]! }
  const programs = services.replicas.filter(
    ({ plan, node }) => plan.provider === undefined && node.id === plan.nodes[0],
  )
  const targets = programs
    .filter(({ plan }) => !fakes.includes(plan.name))
    .flatMap((replica) =>
      world.kernels.connections
        .portsOf(replica.node)
        .map((port) => ({ url: `http://${replica.plan.name}:${port}`, replica })),
    )
  if (targets.length === 1) return targets[0]!
  throw new UsageError(
    'bad-option',
    targets.length === 0
      ? 'No service listens for the requests of the journeys. If it starts slowly, set its "ready" to its port.'
      : `Set "baseUrl" to the service that the journeys call: ${targets.map(({ url }) => url).join(' or ')}.`,
  )
}

export class Player {
  readonly secrets: SecretValues
  private readonly subject: Subject
  private readonly run: ScriptRun
  private readonly name: string
  private readonly baseUrl: string
  private readonly replica: Replica
  private readonly builder: RequestBuilder

  constructor(subject: Subject, run: ScriptRun, journey: string) {
    const { url, replica } = targetOf(run, subject.setup)
    const serviceVariables = { ...processOf(replica.node.machine)?.program.process.env }
    this.subject = subject
    this.run = run
    this.name = journey
    this.baseUrl = url
    this.replica = replica
    this.secrets = new SecretValues(subject.setup.secrets ?? {}, serviceVariables, subject.variables)
    this.builder = new RequestBuilder(subject.catalogue, journey, (owner, name, resolve) => {
      const given = this.secrets.given(name)
      if (given !== undefined) run.world.secrets.addVariable(name, given)
      return this.secrets.valueOf(subject.catalogue.journey(owner), name, resolve)
    })
  }

  /** Replaces the rows of each database for which the journey has a fixture. */
  async loadFixtures(): Promise<void> {
    const { run, name } = this
    const fixtures = mapFixtures(
      this.subject.catalogue.journey(name).fixtures ?? {},
      filling(this.builder.resolverFor(name)),
    )
    for (const kind of DATABASE_KINDS.filter((one) => fixtures[one] !== undefined)) {
      const database = run.services.replicas.find(({ plan }) => plan.provider?.fixtures?.kind === kind)
      if (database === undefined) throw new Error(`"services" has no ${kind}()`)
      await database.plan.provider!.fixtures!.load(queryOf(run, database), fixtures[kind]!)
    }
  }

  /** Throws `Unresolved`. */
  messageOf(request: PlannedRequest): Message {
    return this.builder.messageOf(request)
  }

  send(message: Message): Promise<Response> {
    const { catalogue, setup } = this.subject
    const headers = mapLeaves(
      catalogue.journey(this.name).headers,
      'header',
      filling(this.builder.resolverFor(this.name)),
    )
    const nowMs = this.replica.node.clock.wallMs(this.run.world.nowUs)
    return send({ baseUrl: this.baseUrl, headers, nowMs }, message, setup.signRequest)
  }

  /** Sends a message, and waits for the work that follows its response. */
  async call(message: Message): Promise<Answer> {
    const failed = (text: string): Answer => ({
      status: undefined,
      hasErrors: false,
      isOk: false,
      text,
      values: new Map(),
    })
    const exchange = async (): Promise<Answer> => {
      const response = await this.send(message)
      const { status } = response
      const text = await response.text()
      const hasErrors = graphqlOperationOf(message) !== undefined && hasGraphqlErrors(text)
      const values = responseValues([...response.headers], text)
      const redirect = redirectOf(status, response.headers.get('location'))
      return { status, redirect, hasErrors, isOk: status < 400 && !hasErrors, text, values }
    }
    const answer = await within(
      this.run,
      HANG_MS,
      exchange().catch((error) => failed(messageOf(error))),
    )
    await this.run.sleep(AFTER_REQUEST_MS)
    await this.run.untilReady(() => this.run.services.replicas.filter(({ node }) => !node.lost))
    return answer ?? failed('no response')
  }

  /** If a later request takes a value from a mail, this waits for the mail, as a user would. */
  private async callAndReadMail(message: Message, index: number): Promise<Answer> {
    const paths = this.subject.catalogue
      .pathsTakenFrom({ journey: this.name, index })
      .filter((path) => path.startsWith(MAIL_PATH))
    if (paths.length === 0) return await this.call(message)
    const { run } = this
    const earlier = run.traffic.mails().length
    const answer = await this.call(message)
    const read = (): Promise<Map<string, string>> =>
      mailValues(
        run.traffic
          .mails()
          .slice(earlier)
          .map(({ content }) => content),
      )
    let mailed = await read()
    run.extendTimeLimit(MAX_MAIL_DELAY_MS)
    for (
      let waitedMs = 0;
      answer.isOk && waitedMs < MAX_MAIL_DELAY_MS && !paths.every((path) => mailed.has(path));
      waitedMs += AFTER_REQUEST_MS
    ) {
      await run.sleep(AFTER_REQUEST_MS)
      mailed = await read()
    }
    return { ...answer, values: new Map([...answer.values, ...mailed]) }
  }

  /** Sends a request of this journey, and keeps its response for later ones. Throws `Unresolved`. */
  async play(index: number): Promise<Answer> {
    const id = { journey: this.name, index }
    const answer = await this.callAndReadMail(this.messageOf(id), index)
    this.builder.responses.set(index, answer.values)
    return answer
  }

  /** Leaves out the requests that cannot be built. The operations that depend on them then fail, and are reported. */
  async playAll(indexes: readonly number[]): Promise<void> {
    this.run.extendTimeLimit(indexes.length * HANG_MS)
    for (const index of indexes) {
      try {
        await this.play(index)
      } catch (error) {
        if (!(error instanceof Unresolved)) throw error
      }
    }
  }

  async repeatAll(indexes: readonly number[] = []): Promise<void> {
    await this.builder.repeatAll(indexes, (message, index) => {
      this.run.extendTimeLimit(HANG_MS)
      return this.callAndReadMail(message, index)
    })
  }

  /** Loads the fixtures and runs the user's `setup`, whose result it returns. */
  async begin(sim: Simulation): Promise<unknown> {
    await this.loadFixtures()
    return await this.subject.setup.setup?.(sim)
  }
}
