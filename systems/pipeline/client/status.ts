import { randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { PipelineMessage, PipelineStatus } from '../../../nodes/pipeline/gateway/messages.ts'
import { pipelineProtocol } from '../../../nodes/pipeline/gateway/protocol.ts'
import { hostMachine, type HostOptions } from '../../../runtime/host/host-machine.ts'
import { silentLog } from '../../../runtime/log/log.ts'
import type { Address, Machine, Millis } from '../../../sim/machine/machine.ts'
import type { KnownCluster } from '../../../runtime/net/known-cluster.ts'
import { GATEWAY } from '../deployment.ts'
import { foreignGateway } from './patience.ts'

/** Requests the gateway's status without taking a session. Undefined if it does not respond in time. */
export async function fetchStatus(
  gateway: Address,
  { cluster, ...tls }: Pick<HostOptions, 'tls'> & { readonly cluster?: KnownCluster | undefined },
  timeoutMs: Millis,
): Promise<PipelineStatus | undefined> {
  const request = { type: 'session.inspect', session: randomUUID() } as const
  let status: PipelineStatus | undefined
  const machine: Machine<null, PipelineMessage> = {
    start: (ctx) => {
      ctx.send(GATEWAY, request)
      return null
    },
    onPeer: (_state, ctx, _peer, link) => {
      if (link === 'up') ctx.send(GATEWAY, request)
    },
    onMessage: (_state, ctx, _from, message) => {
      if (message.type !== 'session.status') return
      status = message
      ctx.exit('done')
    },
  }
  const dataDirectory = mkdtempSync(join(tmpdir(), 'petrel-status-'))
  try {
    const node = await hostMachine({
      self: `client-${request.session}`,
      machine: () => machine,
      protocol: pipelineProtocol,
      peers: { [GATEWAY]: gateway },
      dataDirectory,
      log: silentLog,
      clientOf: cluster,
      ...tls,
    })
    const timeout = setTimeout(timeoutMs, undefined, { ref: false })
    await Promise.race([node.ended, timeout, foreignGateway(cluster)]).finally(() => node.stop())
    return status
  } finally {
    rmSync(dataDirectory, { recursive: true, force: true })
  }
}
