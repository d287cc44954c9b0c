import { join } from 'node:path'
import { expect, test } from 'vitest'
import { monitor } from '../../../nodes/monitor/monitor.ts'
import { monitorProtocol } from '../../../nodes/monitor/messages/protocol.ts'
import type { MonitorState } from '../../../nodes/monitor/state/monitor.ts'
import { supervisorProtocol } from '../../../nodes/supervisor/messages.ts'
import { supervisorNode } from '../../../nodes/supervisor/supervisor-node.ts'
import { reservePorts } from '../../support/ports.ts'
import { SupervisorPeer } from '../../../runtime/supervisor/supervisor-peer.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { hosted, until } from '../host/support/hosted.ts'

/** Source of a process that prints its pid and only responds to health checks. */
const worker = (peers: object, dataDirectory: string): string => `
  import { healthPart, healthProtocol } from ${JSON.stringify(join(ROOT, 'dist/index.js'))}
  import { endWithSupervisor, hostMachine } from ${JSON.stringify(join(ROOT, 'dist/runtime/index.js'))}
  endWithSupervisor(() => process.exit())
  await hostMachine({
    self: 'w1', machine: healthPart, protocol: healthProtocol,
    peers: ${JSON.stringify(peers)}, dataDirectory: ${JSON.stringify(dataDirectory)},
  })
  console.log(process.pid)`

test('a monitor kills and restarts a real process that hangs', async () => {
  const [monitorPort, supervisorPort, workerPort] = await reservePorts(3)
  const peers = {
    m1: { host: '127.0.0.1', port: monitorPort! },
    s1: { host: '127.0.0.1', port: supervisorPort! },
    w1: { host: '127.0.0.1', port: workerPort! },
  }
  const script = worker(peers, join(temporaryFolder(), 'w1'))
  const pids: number[] = []
  const supervisor = new SupervisorPeer(
    [
      {
        name: 'w1',
        command: process.execPath,
        args: ['--input-type=module', '-e', script],
        onLine: (line) => pids.push(Number(line)),
      },
    ],
    { graceMs: 50 },
  )
  await hosted(
    's1',
    {},
    {
      machine: () => supervisorNode('supervisor', ['w1']),
      protocol: supervisorProtocol,
      services: { supervisor },
      peers,
    },
  )
  await until(() => pids.length === 1)
  const watching = await hosted(
    'm1',
    {},
    {
      machine: () =>
        monitor({
          monitors: ['m1'],
          nodes: [{ node: 'w1', supervisor: 's1' }],
          checkIntervalMs: 200,
          pingTimeoutMs: 150,
          backoffMs: [60_000, 60_000],
        }),
      protocol: monitorProtocol,
      peers,
    },
  )
  process.kill(pids[0]!, 'SIGSTOP')
  await until(() => pids.length === 2)
  expect(pids[1]).not.toBe(pids[0])
  expect(() => process.kill(pids[0]!, 0)).toThrow('ESRCH')
  const { tallies } = watching.state() as MonitorState
  expect([...tallies.values()]).toEqual([{ node: 'w1', by: 'm1', revivals: 1, settled: 0 }])
})
