import { expect, test } from 'vitest'
import { planOf } from '../../../nodes/pipeline/declaration/plan.ts'
import { scaledPipeline, stagesOf, workersOf } from '../../../nodes/deployments/workers.ts'
import { parseScale } from '../../../systems/pipeline/scale.ts'
import { findPipeline } from '../../../systems/pipelines.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

test.each([
  ['coffee-shop', 2, 'none'],
  ['coffee-shop', 2, 'filter=3,join=1'],
  ['coffee-shop', 0, 'filter=1,join=2,aggregate=3'],
  ['coffee-shop', 1, 'payments=3,large=2,aggregate=2'],
  ['bike-rides', 2, 'distances=2'],
  ['bike-rides', 1, 'join=3'],
  ['bike-rides', 0, 'join=1,aggregate=2'],
])('in %s with %i workers and the scale %s, one worker runs each instance of a stage', async (name, workers, text) => {
  const counts = { workers, scale: parseScale(text) }
  const pipeline = scaledPipeline(await findPipeline(name)!.load(), counts)
  for (const stage of Object.keys(pipeline.stages)) {
    const { instances } = planOf(pipeline).steps.get(stage)!
    const runners = workersOf(counts).filter(
      ({ kind, instance }) => instance < instances && stagesOf(pipeline, counts.scale, kind).includes(stage),
    )
    expect(
      runners.map(({ instance }) => instance),
      `stage ${stage}`,
    ).toEqual([...Array(instances).keys()])
  }
})

test('setup changes the scale, and up keeps it', async () => {
  const folder = temporaryFolder()
  const setUp = async (scale: string): Promise<string> => {
    const { stdout } = await petrelInProcess(
      folder,
      `setup bike-rides --monitors 0 --force --json --scale ${scale}`.split(' '),
    )
    return Object.keys(JSON.parse(stdout).servers).join(' ')
  }
  expect(await setUp('join=2,aggregate=1')).toBe('aggregate-1 broker gateway join-1 join-2')
  expect((await petrelInProcess(folder, ['up', 'bike-rides', '--scale', 'join=3'])).stderr).toContain(
    'is set up with --scale join=2,aggregate=1',
  )
  expect(await setUp('mean-distances=1,distances=2')).toBe(
    'broker distances-1 distances-2 gateway mean-distances-1 worker-1 worker-2',
  )
  expect(await setUp('none')).toBe('broker gateway worker-1 worker-2')
})

test.each([
  ['join=0', 'expected a list'],
  ['joiner=1', 'The kinds are'],
  ['distance=1', 'has no stage distance'],
  ['constructor=1', 'has no stage constructor'],
  ['group=2', 'Scale filter or join instead'],
  ['filter=2', 'inside another stage'],
  ['join=1,aggregate=1 --workers 2', 'Remove --workers'],
])('--scale %s is refused', async (args, message) => {
  const ended = await petrelInProcess(temporaryFolder(), `setup bike-rides --scale ${args}`.split(' '))
  expect(ended).toMatchObject({ status: 64, stderr: expect.stringContaining(message) })
})
