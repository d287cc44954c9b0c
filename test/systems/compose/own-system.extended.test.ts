import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { jobQueueProject, queueAt, startProvider, TOKEN } from '../../examples/support/job-queue.ts'
import { deployBy, LONG, openTerminal, PACKAGE, RUNS_ALL } from './deployed.ts'

/** An address for documentation. The engine has a network namespace of its own, in which containers reach it. */
const PROVIDER_HOST = '192.0.2.1'

test.runIf(RUNS_ALL)('the job queue runs from its own image, and charges each job once under kills', LONG, async () => {
  const terminal = openTerminal(PACKAGE, jobQueueProject(PACKAGE))
  terminal.environment['PROVIDER_TOKEN'] = TOKEN
  await terminal.run('ip', 'address', 'replace', `${PROVIDER_HOST}/32`, 'dev', 'lo')
  const provider = await startProvider(PROVIDER_HOST)
  const parameters = { providerUrl: `http://${PROVIDER_HOST}:${provider.port}`, leaseMs: 2_000 }
  writeFileSync(join(terminal.folder, 'containers.json'), JSON.stringify(parameters))

  const site = await deployBy(terminal, 'petrel setup job-queue --compose --parameters containers.json')
  const read = (file: string) => readFileSync(join(site.directory, file), 'utf8').trim()
  const addresses = read('published-addresses').split('\n')
  const authorization = `Bearer ${read('configuration/api.token')}`
  const queue = queueAt(
    addresses.map((address) => `http://${address}`),
    { authorization },
  )
  expect((await fetch(`http://${site.address}/jobs/a`)).status).toBe(401)
  for (const victim of ['worker1', 'n1']) {
    await queue.addJobs(15)
    await site.compose('kill', victim)
  }
  await queue.addJobs(15)
  await site.recreate()
  for (const job of queue.accepted) await queue.awaitStatus(job, 'done')
  expect(provider.charged.toSorted()).toEqual(queue.accepted.toSorted())
  expect(await site.petrel('client', 'backup', 'jobs.backup')).toContain('is a verified backup')
  expect(await terminal.shell(`grep -rlF '${TOKEN}' '${site.directory}'; true`)).toBe('')
})
