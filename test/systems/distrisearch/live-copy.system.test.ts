import { join } from 'node:path'
import { expect, test } from 'vitest'
import { searchClient } from '../../../systems/distrisearch/client/commands.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { searchRing } from '../support/search-ring.ts'

test(
  'a node that missed a deletion serves the file only to a client that accepts stale data',
  { timeout: 90_000 },
  async () => {
    const [one, two, three] = await searchRing(3)
    const stored = await fetch(`${one!.url}/api/files?path=gull.txt&consistency=strong`, {
      method: 'PUT',
      body: 'gull',
    })
    const { id } = (await stored.json()) as { id: string }
    await expect.poll(() => three!.state().storage.items.size).toBe(2)
    await three!.node.stop()
    expect((await fetch(`${one!.url}/api/files/${id}`, { method: 'DELETE' })).status).toBe(200)
    for (const { node } of [one!, two!]) await node.kill()

    const { url } = await three!.again()
    const ask = async (path: string) => {
      const response = await fetch(`${url}/api/${path}`)
      return [response.status, await response.text()]
    }
    const get = searchClient.workOf(['get', 'uploads/gull.txt', join(temporaryFolder(), 'gull.txt')])!
    const [download, details, search, shown] = await Promise.all([
      ask(`files/${id}/download`),
      ask(`files/${id}`),
      ask('search?q=gull'),
      get([url]),
    ])
    expect([download[0], details[0], shown.outcome]).toEqual([503, 503, 'failed'])
    expect(JSON.parse(search[1] as string)).toMatchObject({ hits: [], isWhole: false })
    expect(await ask(`files/${id}/download?consistency=eventual`)).toEqual([200, 'gull'])
  },
)
