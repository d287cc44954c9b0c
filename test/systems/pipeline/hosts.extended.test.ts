import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { processesIn, running } from '../cluster/support/running.ts'

const HOSTS = ['127.0.0.2', '127.0.0.3', '127.0.0.4']
const WAIT = { timeout: 120_000, interval: 100 }

const filesIn = (folder: string) => readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'))

// Only Linux routes all of 127.0.0.0/8 by default.
test.runIf(process.platform === 'linux')(
  'a pipeline on three hosts with TLS gives the results of petrel compute although a worker hangs',
  async () => {
    const folder = temporaryFolder()
    const run = (line: string) => petrelInProcess(folder, line.split(' '))
    const [port] = await reservePorts(7)
    const settings = '--years 2015,2016 --far-km 4'
    await run('data bike-rides --trips 600 --out rides')
    await run(`compute bike-rides --data rides --results plain ${settings}`)
    const cluster = `--host ${HOSTS.join()} --base-port ${port} --tls --workers 1 --monitors 1 --check-interval 1s --max-clients 2`
    expect(await run(`setup bike-rides --directory site ${cluster} ${settings}`)).toMatchObject({ status: 0 })
    const hosts = HOSTS.map((host) => {
      cpSync(join(folder, 'site'), join(folder, host), { recursive: true })
      return running(['up', 'bike-rides', '--directory', host, '--host', host], folder)
    })
    await vi.waitFor(() => expect(hosts.map((host) => processesIn(host.text()).size)).toEqual([2, 1, 1]), WAIT)
    process.kill(processesIn(hosts[1]!.text()).get('worker-1')!, 'SIGSTOP')
    const client = running('client bike-rides --directory site --data rides --results out'.split(' '), folder)
    expect([await client.closed, client.text()]).toEqual([0, expect.stringContaining('no matching station')])
    expect(filesIn(join(folder, 'out', readdirSync(join(folder, 'out'))[0]!))).toEqual(filesIn(join(folder, 'plain')))
    await hosts[2]!.says(/is stopping worker-1/)
    expect((await run('client bike-rides status --directory site --timeout 60s')).stdout).toMatch(/Sessions: \d of 2/)
    expect(await run(`client bike-rides status --address ${HOSTS[0]}:${port} --timeout 2s`)).toMatchObject({
      status: 69,
      stdout: '',
    })

    hosts[1]!.signal('SIGINT')
    await hosts[1]!.closed
    expect(await run('client bike-rides --directory site --data rides --results late --timeout 1s')).toMatchObject({
      status: 69,
      stderr: expect.stringContaining('Timed out after 1 s'),
    })
  },
  240_000,
)
