import { join } from 'node:path'
import { expect, test } from 'vitest'
import { searchClient } from '../../../systems/distrisearch/client/commands.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { searchRing } from '../support/search-ring.ts'

test('a download from the last live copy says so, and is refused if a quorum is asked for', async () => {
  const [one, ...others] = await searchRing(3)
  const stored = await fetch(`${one!.url}/api/files?path=gull.txt&consistency=strong`, { method: 'PUT', body: 'gull' })
  const { id } = (await stored.json()) as { id: string }
  const download = async (query = '') => {
    const response = await fetch(`${one!.url}/api/files/${id}/download${query}`)
    return [response.status, response.headers.get('petrel-consistency'), await response.text()]
  }
  expect(await download()).toEqual([200, null, 'gull'])

  for (const { node } of others) await node.kill()
  const get = searchClient.workOf(['get', 'uploads/gull.txt', join(temporaryFolder(), 'gull.txt')])!
  const [plain, strict, shown] = await Promise.all([download(), download('?consistency=quorum'), get([one!.url])])
  expect(plain).toEqual([200, 'eventual', 'gull'])
  expect(strict[0]).toBe(503)
  expect(shown).toMatchObject({ outcome: 'yes', warning: expect.stringContaining('may have been replaced') })
})
