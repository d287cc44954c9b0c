import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { StopProcess } from '../../../nodes/supervisor/messages.ts'
import { silentLog } from '../../../runtime/log/log.ts'
import { ContainerPeer } from '../../../runtime/supervisor/container-peer.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

/** Has a container for every label of the project "shop" except "removed", and cannot stop "stuck". */
const DOCKER = `#!/bin/sh
case "$*" in
  ps*shop/removed*) ;;
  ps*shop/*) basename "$4" ;;
  'stop stuck') exit 1 ;;
esac
`

test.each([
  ['worker', 'stopped'],
  ['stuck', 'unknown'],
  ['removed', 'unknown'],
  ['foreign', 'unknown'],
])('a request to stop the container "%s" is answered with %s', async (name, status) => {
  const docker = join(temporaryFolder({ docker: DOCKER }), 'docker')
  chmodSync(docker, 0o755)
  const peer = new ContainerPeer({ project: 'shop', nodes: ['worker', 'stuck', 'removed'], log: silentLog, docker })
  const replies: unknown[] = []
  await peer.start((reply) => replies.push(reply) > 0)
  const request: StopProcess = { type: 'StopProcess', name }
  peer.receive(request)
  await expect.poll(() => replies, { timeout: 60_000 }).toMatchObject([{ name, status }])
})
