import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { PipelineSystem } from '../../systems/pipeline/pipeline-system.ts'
import { pipelines } from '../../systems/pipelines.ts'
import { ROOT } from '../support/compiler.ts'

function diagramOf(system: PipelineSystem): string {
  const { sources, stages, answers } = system.pipeline(1)
  const tables = sources.map(({ name }) => `${name}[(${name})]`)
  const edges = Object.entries(stages).flatMap(([name, stage]) => [
    `${stage.from} --> ${name}["${stage.kind}: ${name}"]`,
    ...(stage.kind === 'join' ? [`${stage.table} -.-> ${name}`] : []),
  ])
  const files = Object.keys(system.answers).map((name) => `${answers[name]!.from} --> ${name}_file([${name}.csv])`)
  return ['flowchart TD', ...tables, ...edges, ...files].join('\n  ')
}

test.each(pipelines)('the page of $name draws its stages (npm run docs)', async ({ name, load }) => {
  const path = join(ROOT, 'systems', name, 'README.md')
  const page = readFileSync(path, 'utf8')
  const diagram = /(?<=```mermaid\n)[^`]*/
  expect(page).toMatch(diagram)
  await expect(page.replace(diagram, `${diagramOf(await load())}\n`)).toMatchFileSnapshot(path)
})
