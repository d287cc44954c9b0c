import { publishedTo } from '../batches/outgoing.ts'
import { keepingQueues } from '../declaration/plan.ts'
import { enterEpoch } from '../keeping/store.ts'
import { LOST } from './messages.ts'
import type { Gateway } from './state.ts'
import { adoptLayout } from '../keeping/layout.ts'

/**
 * Starts a new epoch. A lost disk takes part of every active session with it, so all stages must discard the rest. A
 * gateway that has lost its own disk picks a random epoch, and moves past any higher one that a worker's claim reports.
 */
export function beginEpoch(gateway: Gateway, epoch: number): void {
  const { state, ctx } = gateway
  enterEpoch(state.store, ctx.disk, [state.keeper], epoch)
  for (const [session, { client }] of state.served)
    if (client !== null) ctx.send(client, { type: 'session.over', session, reason: LOST })
  state.served.clear()
  tellEpoch(gateway)
}

/** Sends the epoch to all stateful stages. Repeated at every start, in case a crash interrupted it. */
export function tellEpoch({ plan, client, state, ctx }: Gateway): void {
  const { epoch } = state.keeper
  client.publish(
    state.broker,
    ctx,
    keepingQueues(plan).map((queue) => publishedTo(queue, { kind: 'epoch', epoch })),
  )
}

/** Restarts all sessions if the number of workers, the pipeline's code or its version has changed. */
export function checkLayout(gateway: Gateway): void {
  const { plan, state, ctx } = gateway
  const { places, keeper } = state
  // Older disks do not record the layout, but the claimed queues show it.
  const queues = keepingQueues(plan)
  const hasSameQueues = places.size === queues.length && queues.every((queue) => places.has(queue))
  adoptLayout(ctx.disk, plan, keeper.epoch === 0 || (hasSameQueues && plan.version === ''), () => {
    ctx.note('layout changed', {})
    if (keeper.epoch > 0) beginEpoch(gateway, keeper.epoch + 1)
  })
}
