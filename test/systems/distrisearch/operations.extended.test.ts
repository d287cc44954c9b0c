import { describe, expect, test } from 'vitest'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { searchProcess } from '../support/search-process.ts'

describe('monitoring DistriSearch', { timeout: 120_000 }, () => {
  test('metrics and health endpoints reflect the state of the cluster', async () => {
    const folder = temporaryFolder()
    const one = await searchProcess(folder)
    expect((await one.ask('/api/files?path=gull.txt', { method: 'PUT', body: 'a gull' })).status).toBe(200)
    const { hits } = (await (await one.ask('/api/search?q=gull')).json()) as {
      readonly hits: readonly { id: string }[]
    }
    expect(await (await one.ask(`/api/files/${hits[0]!.id}/download`)).text()).toBe('a gull')
    const login = { method: 'POST', body: JSON.stringify({ name: 'ada', password: 'a guess' }) }
    expect((await one.ask('/api/auth/login', login)).status).toBe(401)
    const figures = {
      'distrisearch_search_duration_seconds_count{result="whole"}': 1,
      'distrisearch_search_duration_seconds_count{result="partial"}': 0,
      distrisearch_uploads_total: 1,
      distrisearch_uploaded_bytes_total: 6,
      distrisearch_downloads_total: 1,
      distrisearch_refused_logins_total: 1,
      distrisearch_files: 1,
      distrisearch_file_bytes: 6,
      // Only one of the three replicas exists.
      distrisearch_files_lacking_copies: 1,
    }
    for (const [name, value] of Object.entries(figures)) expect([name, await one.metric(name)]).toEqual([name, value])

    const two = await searchProcess(folder, [one])
    const three = await searchProcess(folder, [one])
    await expect.poll(() => one.metric('distrisearch_files_lacking_copies'), { timeout: 20_000 }).toBe(0)
    await expect.poll(() => three.metric('distrisearch_files'), { timeout: 20_000 }).toBe(1)
    two.process.signal('SIGKILL')
    const lacking = async () =>
      (await one.metric('distrisearch_files_lacking_copies'))! +
      (await three.metric('distrisearch_files_lacking_copies'))!
    await expect.poll(lacking, { timeout: 40_000 }).toBe(1)
    // The registry records the failure slightly later.
    await expect.poll(() => one.client('nodes'), { timeout: 20_000 }).toContain('1 failure')
    const nodes = await one.client('nodes')
    expect(nodes).toMatch(/available \d+\.\d\d %, 1 failure: MTTF \S+ \w+, MTTR \S+ \w+, MTBF \S+ \w+/)
    expect(nodes.match(/no failure in/g)).toHaveLength(2)
    const [name] = /^\S+/.exec(nodes.split('\n').find((line) => line.includes(two.url))!)!
    const repair = `distrisearch_member_mean_time_to_repair_seconds{member="${name}"`
    const seconds = (await Promise.all([one, three].map((node) => node.metric(repair)))).find(
      (value) => value !== undefined,
    )
    expect(seconds).toBeGreaterThan(15)
    expect((await three.ask('/health/live')).status).toBe(200)
  })
})
