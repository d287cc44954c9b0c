import type { AwsCall } from '../../script/aws-calls.ts'
import type { ScriptRun } from '../../script/script-run.ts'
import type { StoredTable, StoreSnapshot, StoreState } from '../../../stores/contract/service-provider.ts'
import type { Spec } from '../../search/data/spec.ts'
import { Buckets } from './buckets.ts'
import type { AwsRequest } from './contents.ts'
import { Queues } from './queues.ts'

/** The other headers describe the connection or the body of the original request. */
const RESENT_HEADER = /^(?:authorization$|content-type$|x-amz-(?:target$|meta-))/

/** Earlier versions compared the calls to a fake's queues and buckets, and their baselines name those calls. */
export function comparesAwsCalls({ fakes, known }: Spec, service: string): boolean {
  const namesCall = (entry: string): boolean =>
    ['POST /', 'PUT /', 'DELETE /'].some((call) => entry.includes(`${service}/${call}`))
  return fakes.includes(service) && known.map(String).some(namesCall)
}

/** The queues and buckets of a program that answers SQS or S3. They are derived from its traffic, so any emulator will do. */
export class AwsState implements StoreState {
  private readonly run: ScriptRun
  private readonly service: string
  private readonly contents: { readonly sqs: Queues; readonly s3: Buckets }
  private appliedCalls = 0
  /** The long polls that are still waiting for a message. */
  private polls: readonly AwsCall[] = []

  constructor(run: ScriptRun, service: string, isFake: boolean) {
    this.run = run
    this.service = service
    this.contents = { sqs: new Queues(), s3: new Buckets(isFake) }
  }

  async snapshot(): Promise<StoreSnapshot> {
    this.catchUp()
    const tables = new Map<string, StoredTable>()
    for (const [name, rows] of this.contents.sqs.rows()) tables.set(name, { rows })
    for (const [name, rows] of this.contents.s3.rows()) {
      const messages = tables.get(name)?.rows
      tables.set(name, messages === undefined ? { rows, key: ['key'] } : { rows: [...messages, ...rows] })
    }
    return { tables: Object.fromEntries(tables) }
  }

  async save(): Promise<() => Promise<void>> {
    this.catchUp()
    const restorers = Object.values(this.contents).map((contents) => contents.save())
    return async () => {
      this.catchUp()
      for (const restore of restorers) await restore((request) => this.send(request))
      this.appliedCalls = this.run.traffic.awsCalls().length
    }
  }

  /** A request that arrived counts unless it was refused, because its response can be lost before it is written. */
  private catchUp(): void {
    const all = this.run.traffic.awsCalls()
    const fresh = all.slice(this.appliedCalls).filter(({ to }) => to === this.service)
    this.appliedCalls = all.length
    const isWaiting = ({ action, response }: AwsCall): boolean => action.name === 'ReceiveMessage' && !response
    const calls = [...this.polls, ...fresh]
    this.polls = calls.filter(isWaiting)
    const done = calls.filter((call) => !isWaiting(call) && (call.response?.status ?? 200) < 400)
    // A poll is answered after the message that it returns has been sent.
    for (const call of done.sort((a, b) => a.order - b.order)) this.contents[call.action.service].apply(call)
  }

  /** If the service refuses, the check that follows every series of resets notices what is left. */
  private async send({ method, path, port, headers, body }: AwsRequest): Promise<void> {
    const isInline = this.run.services.named(this.service)[0]!.plan.onlyPort !== undefined
    if (isInline) return
    const response = await fetch(`http://${this.service}:${port}${path}`, {
      method,
      headers: headers.filter(([name]) => RESENT_HEADER.test(name)) as [string, string][],
      ...(body.length > 0 && { body }),
    })
    await response.arrayBuffer()
  }
}
