import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Tagged } from '../../../sim/machine/machine.ts'
import { containers, labelledContainers } from '../../../runtime/supervisor/containers.ts'
import { SupervisorPeer } from '../../../runtime/supervisor/supervisor-peer.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { until } from '../host/support/hosted.ts'

/** A fake Docker CLI. A container runs while its marker file exists, and a hung one responds only to SIGKILL. */
const DOCKER = `#!/bin/sh
cd "$(dirname "$0")"
echo "$*" >> asked
case "$1" in
  ps) [ "$4" = label=role=node ] && printf 'worker-1\\nworker-2\\n' ;;
  start) echo "$2" > "running-$2" ;;
  wait) while [ -e "running-$2" ]; do sleep 0.02; done; echo 137 ;;
  kill) [ "$3" = SIGKILL ] && rm -f "running-$4" ;;
esac
`

/** Puts the fake first on PATH, ahead of any real Docker. */
function fakeDocker(): string {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'docker'), DOCKER)
  chmodSync(join(folder, 'docker'), 0o755)
  const { PATH } = process.env
  process.env['PATH'] = `${folder}${delimiter}${PATH}`
  onTestFinished(() => void (process.env['PATH'] = PATH))
  return folder
}

test.skipIf(process.platform === 'win32')(
  'a hung container is killed, and restarted once Docker reports that it has exited',
  async () => {
    const folder = fakeDocker()
    const nodes = await labelledContainers()
    expect(nodes.map(({ name }) => name)).toEqual(['worker-1', 'worker-2'])
    const supervisor = new SupervisorPeer(nodes, { launcher: containers(), graceMs: 20 })
    const received: string[] = []
    await supervisor.start((message: Tagged) => {
      const { name, status } = message as Tagged & { readonly name: string; readonly status: string }
      received.push(`${name} ${status}`)
      return true
    })
    const isRunning = (): boolean => existsSync(join(folder, 'running-worker-1'))
    supervisor.receive({ type: 'StartProcess', name: 'worker-1' } as Tagged)
    await until(isRunning)
    supervisor.receive({ type: 'StopProcess', name: 'worker-1' } as Tagged)
    await until(() => received.includes('worker-1 stopped'))
    expect(isRunning()).toBe(false)
    supervisor.receive({ type: 'StartProcess', name: 'worker-1' } as Tagged)
    await until(isRunning)
    await supervisor.stop()
    const starts = readFileSync(join(folder, 'asked'), 'utf8').match(
      /^(start worker-1|kill --signal SIGKILL worker-1)$/gm,
    )
    expect(starts).toEqual([
      'start worker-1',
      'kill --signal SIGKILL worker-1',
      'start worker-1',
      'kill --signal SIGKILL worker-1',
    ])
  },
)
