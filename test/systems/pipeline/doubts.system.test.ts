import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { petrel } from '../../cli/support/petrel.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { running } from '../cluster/support/running.ts'
import { DOUBTS } from './support/doubtful-input.ts'

function filesBelow(folder: string): readonly string[] {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true })
  return entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name))
}

test.each(['coffee-shop', 'bike-rides'])(
  '%s stops with 64 and writes no answer until an option decides, in one process and in a cluster',
  async (system) => {
    const folder = temporaryFolder()
    const [port] = await reservePorts(1)
    const cluster = running(['up', system, '--base-port', `${port}`, '--workers', '1', '--monitors', '0'], folder)
    await cluster.says(/(?:[^]*?process \d+\n){3}/)
    for (const { cause, files, message, option, answer } of DOUBTS.filter((doubt) => doubt.system === system))
      for (const command of ['compute', 'client']) {
        const results = temporaryFolder()
        const args = [command, system, '--data', temporaryFolder(files), '--results', results]
        const context = `${command} with ${cause}`
        expect(petrel(folder, args), `${context}`).toMatchObject({ status: 64, stderr: expect.stringMatching(message) })
        expect(filesBelow(results), `${context}`).toEqual([])

        expect(petrel(folder, [...args, option]), `${context}`).toMatchObject({ status: 0 })
        const [name, line] = answer
        const file = filesBelow(results).find((path) => path.endsWith(name))!
        expect(readFileSync(file, 'utf8').trim().split('\n').slice(1), `${context}`).toEqual([line])
      }
  },
)
