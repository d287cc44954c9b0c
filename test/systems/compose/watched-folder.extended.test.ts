import { chmodSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { deploy, LONG, PATIENT, RUNS_ALL } from './deployed.ts'

test.runIf(RUNS_ALL)(
  'files that a container may not read are problems, with their paths on the host',
  LONG,
  async () => {
    const folder = realpathSync(temporaryFolder())
    chmodSync(folder, 0o755)
    writeFileSync(join(folder, 'diary.txt'), 'a petrel', { mode: 0o600 })
    mkdirSync(join(folder, 'private'), { mode: 0o700 })
    const { petrel } = await deploy('distrisearch', '--folder', folder)
    const problems = () => petrel('client', 'problems')
    await expect.poll(problems, PATIENT).toContain(`permission denied. [${folder}/diary.txt]`)
    expect(await problems()).toContain(`permission denied. [${folder}/private/]`)

    chmodSync(join(folder, 'diary.txt'), 0o644)
    chmodSync(join(folder, 'private'), 0o755)
    await expect.poll(problems, PATIENT).toBe('No problems are recorded.')
    await expect.poll(() => petrel('client', 'search', 'petrel'), PATIENT).toContain('diary.txt')
  },
)
