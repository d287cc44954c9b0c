import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { running } from '../systems/cluster/support/running.ts'
import { reservePorts } from '../support/ports.ts'
import { mustRun } from './support/petrel.ts'
import { present, releasesWith, unpacked } from './support/releases.ts'

function filesIn(folder: string): Readonly<Record<string, string>> {
  return Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]))
}

/** The sample data of these releases has small files with invalid rows, and lacks most columns of the public weather. */
const OPTIONS: Readonly<Record<string, string>> = {
  'coffee-shop': '--max-rejected 10',
  'bike-rides': '--weather-next-day',
}

describe.each(['coffee-shop', 'bike-rides'])('%s', (name) => {
  test.each(releasesWith(name))(
    'resumes the upload that %s left unfinished, with the right results',
    async (release) => {
      const folder = unpacked(release, name)
      const session = readdirSync(join(folder, 'results'))[0]!.replace('.unfinished', '')
      const [port] = await reservePorts(1)
      const cluster = running(['up', name, '--directory', 'cluster', '--no-restart', '--base-port', `${port}`], folder)
      await cluster.says(/(?:[^]*?process \d+\n){4}/)
      mustRun(present, folder, `client ${name} --directory cluster --data input --results results ${OPTIONS[name]}`)
      // A client that could not resume would have started a session with another id.
      expect(readdirSync(join(folder, 'results'))).toEqual([session])
      expect(filesIn(join(folder, 'results', session))).toEqual(filesIn(join(folder, 'expected')))
      cluster.signal('SIGINT')
      expect(await cluster.closed).toBe(0)
    },
  )
})
