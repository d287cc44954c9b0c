import type { Kernel, KernelEvent } from '../../../sim/machine/kernel.ts'
import type { NodeSpec } from '../../../sim/node/node.ts'
import { textOf, type TestContext } from './world.ts'

export type HostedContext = TestContext & { readonly kernel: Kernel }

export interface HostedScript {
  readonly start?: (ctx: HostedContext) => void
  readonly onTimer?: (ctx: HostedContext, timer: string) => void
  /** Called for each kernel event, after it is logged. */
  readonly onKernel?: (ctx: HostedContext, event: KernelEvent) => void
  readonly dispose?: () => void
}

/** A node that uses the simulated kernel, as Node programs do, and logs its kernel events. */
export function hosted(id: string, script: HostedScript, log: string[] = []): NodeSpec {
  return {
    id,
    role: 'server',
    machine: () => ({
      start: (ctx: HostedContext) => {
        script.start?.(ctx)
        return { log }
      },
      onMessage: () => {},
      onTimer: (_state, ctx: HostedContext, timer: string) => script.onTimer?.(ctx, timer),
      onKernel: (_state, ctx: HostedContext, event: KernelEvent) => {
        log.push(formatEvent(event))
        script.onKernel?.(ctx, event)
      },
      ...(script.dispose === undefined ? {} : { dispose: script.dispose }),
    }),
  }
}

function formatEvent(event: KernelEvent): string {
  if (event.kind === 'data') return `data ${textOf(event.bytes)}`
  if (event.kind === 'failed') return event.error
  if (event.kind === 'synced') return `${event.failed ? 'sync failed' : 'synced'} ${event.request}`
  return event.kind
}
