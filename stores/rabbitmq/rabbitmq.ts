import { contentOfMessage } from '../../nodes/broker/log/contents.ts'
import { itemsOf } from '../../nodes/broker/state/fifo.ts'
import type { Broker } from '../../nodes/broker/state/handling.ts'
import { madeBy } from '../contract/portable.ts'
import type { KernelEvent, SignalEvent } from '../../sim/machine/kernel.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import { plainProperties } from '../../sim/protocols/amqp/frames.ts'
import { amqpSteps } from '../../sim/protocols/amqp/steps.ts'
import { textOf } from '../../sim/protocols/decoder.ts'
import { aFlag, mustPass, record } from '../../sim/validation/checked.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { QueryContext, ServiceProvider, StoredRow, StoreSnapshot } from '../contract/service-provider.ts'
import { baselineOf, sharedQueues } from './baseline.ts'
import { envelopeOf } from './envelope.ts'
import { Server, type ServerContext, type ServerTimer } from './server.ts'

/** The options of {@link rabbitmq}. */
export interface RabbitmqOptions {
  /** Set to false so that the broker is never restarted or paused. Its connections can still fail. */
  readonly faults?: boolean | undefined
}

/** A message in the result of `sim.service(name).query(queue)`. */
export interface QueuedMessage {
  /** Decoded as UTF-8. */
  readonly body: string
  readonly routingKey: string
  /** Such as `messageId` and `headers`. */
  readonly properties: Readonly<Record<string, unknown>>
  /** True if a consumer has received it and not acknowledged it yet. */
  readonly unacked: boolean
}

/** A node of one run. It has no server while it is down. */
interface BrokerNode {
  server?: Server | undefined
}

const OPTIONS = record({ optional: { faults: aFlag } })

/** The nodes, keyed both by machine and by disk. The disk is the only object that lasts for exactly one run. */
const nodes = new WeakMap<object, BrokerNode>()

/** A model of one RabbitMQ node that speaks AMQP 0-9-1. A service named `mq` answers at `amqp://mq`, and every run starts empty. */
export function rabbitmq(options: RabbitmqOptions = {}): ServiceProvider {
  mustPass(OPTIONS, options, 'bad-option', 'rabbitmq()')
  return madeBy<ServiceProvider>('rabbitmq', [options], {
    faults: options.faults,
    machine,
    steps: amqpSteps,
    query: async (context, queue) => messagesIn(await brokerOf(context), queue),
    state: (_query, context) => ({
      snapshot: async () => snapshotOf(await brokerOf(context)),
      save: () => save(context),
    }),
  })
}

function machine(): AnyMachine {
  let node: BrokerNode = {}
  const created: AnyMachine = {
    start: (ctx: ServerContext) => {
      if (ctx.kernel === undefined)
        throw new UsageError('no-kernel', 'rabbitmq() runs only with petrel run or simulation().')
      node = nodes.get(ctx.disk) ?? node
      nodes.set(ctx.disk, node).set(created, node)
      node.server = new Server(ctx)
      return {}
    },
    onMessage: () => {},
    onTimer: (_state, _ctx, timer: ServerTimer) => node.server!.onTimer(timer),
    onKernel: (_state, _ctx, event: KernelEvent | SignalEvent) => node.server!.onKernel(event),
    dispose: () => {
      node.server = undefined
    },
  }
  return created
}

/** Runs in a test body, where the global timers are virtual. */
async function brokerOf(context: QueryContext): Promise<Broker> {
  // A query takes a moment, so that a loop that polls a queue lets the services run.
  await new Promise((resolve) => setTimeout(resolve, 1))
  const node = nodes.get(context.machine)!
  // Which messages survive a crash is known only after recovery.
  while (node.server === undefined) await context.until(() => node.server !== undefined)
  return node.server.model.broker
}

function messagesIn(broker: Broker, name: string): readonly QueuedMessage[] {
  const { queues } = broker.state
  const queue = queues.get(name)
  if (queue === undefined)
    throw new Error(`There is no queue ${JSON.stringify(name)}. The queues are ${JSON.stringify([...queues.keys()])}.`)
  return [...queue.unacked, ...itemsOf(queue.returned), ...itemsOf(queue.fresh)].map((number) => {
    const content = contentOfMessage(broker, number)
    const properties = plainProperties(envelopeOf(content).properties)
    return {
      body: textOf(content.body),
      routingKey: content.routingKey,
      properties,
      unacked: queue.unacked.has(number),
    }
  })
}

async function save(context: QueryContext): Promise<() => Promise<void>> {
  const baseline = baselineOf(await brokerOf(context))
  return async () => {
    await brokerOf(context)
    const restoration = nodes.get(context.machine)!.server!.requestRestoration(baseline)
    await context.until(() => restoration.hasSucceeded !== undefined)
    if (restoration.hasSucceeded !== true) throw new Error('A queue is gone, or a consumer holds a message.')
  }
}

function snapshotOf(broker: Broker): StoreSnapshot {
  const shared = sharedQueues(broker)
  return { tables: Object.fromEntries(shared.map(([name]) => [name, { rows: messagesIn(broker, name).map(rowOf) }])) }
}

function rowOf({ routingKey, body }: QueuedMessage): StoredRow {
  try {
    return { routingKey, body: JSON.parse(body) as unknown }
  } catch {
    return { routingKey, body }
  }
}
