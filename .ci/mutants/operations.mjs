// Usage: node operations.mjs [SEED]. Bundles the table tests of checkOperations with their source, and runs them on mutants.
import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseSync } from 'oxc-parser'
import { build } from 'rolldown'
import seedrandom from 'seedrandom'

const [MUTANTS, MIN_KILLED] = [100, 90]
const TESTS = [
  'caches',
  'comparer',
  'deletions',
  'excuses',
  'guesses',
  'issued-values',
  'time-updates',
  'job-races',
  'jobs',
  'judge',
  'lag',
  'masks',
  'origins',
  'overlap',
  'plan',
  'plan-conflicts',
  'plan-jobs',
  'plan-races',
  'recovery',
  'replicas',
  'responses',
  'twins',
]
const MUTATED =
  /^service-checks\/search\/(?:judge\/|plan\/|data\/(?:instants|masks)|learn\/(?:align|classify|excuses|id-counters))/
const OPERATORS = {
  '===': '!==',
  '!==': '===',
  '<': '>=',
  '<=': '>',
  '>': '<=',
  '>=': '<',
  '+': '-',
  '-': '+',
  '*': '/',
  '&&': '||',
  '||': '&&',
}
const METHODS = { some: 'every', every: 'some', min: 'max', max: 'min' }

const folder = resolve('node_modules/.cache/petrel/mutants')
mkdirSync(folder, { recursive: true })
writeFileSync(
  `${folder}/all.mjs`,
  TESTS.map((name) => `import '${resolve(`test/service-checks/search/${name}.test.ts`)}'\n`).join(''),
)
const { output } = await build({
  input: `${folder}/all.mjs`,
  platform: 'node',
  resolve: { alias: { vitest: resolve('.ci/mutants/vitest.mjs') } },
  external: (id) => /^[@\w]/.test(id) && id !== 'vitest',
  treeshake: false,
  // Inlining the first constant of a file drops the comment that names the file, and `fileAt` then takes it for another.
  optimization: { inlineConst: false },
  write: false,
})
const { code } = output[0]
const regions = [...code.matchAll(/^\/\/ (\S+\.m?ts)$/gm)]
const fileAt = (offset) => regions.findLast(({ index }) => index <= offset)?.[1] ?? ''

/** Each is `[start, end, replacement]`. */
function mutationsOf(node) {
  const text = ({ start, end }) => code.slice(start, end)
  const replace = ({ start, end }, replacement) => [start, end, replacement]
  switch (node.type) {
    case 'BinaryExpression':
    case 'LogicalExpression': {
      if (!(node.operator in OPERATORS)) return []
      const [left, right] = [`(${text(node.left)})`, `(${text(node.right)})`]
      const operands = node.type === 'LogicalExpression' ? [left, right] : []
      return [`(${left} ${OPERATORS[node.operator]} ${right})`, ...operands].map((one) => replace(node, one))
    }
    case 'IfStatement':
    case 'ConditionalExpression':
      return [replace(node.test, 'true'), replace(node.test, 'false')]
    case 'UnaryExpression':
      return node.operator === '!' ? [replace(node, `(${text(node.argument)})`)] : []
    case 'Literal':
      return typeof node.value === 'boolean' ? [replace(node, String(!node.value))] : []
    case 'CallExpression': {
      const name = node.callee.property?.name
      if (name === 'filter' || name === 'sort') return [replace(node, text(node.callee.object))]
      return Object.hasOwn(METHODS, name) ? [replace(node.callee.property, METHODS[name])] : []
    }
    default:
      return []
  }
}

const mutations = []
function visit(node) {
  if (typeof node !== 'object' || node === null) return
  if (node.type !== undefined && MUTATED.test(fileAt(node.start))) mutations.push(...mutationsOf(node))
  Object.values(node).forEach(visit)
}
visit(parseSync('all.mjs', code).program)

function passes(text) {
  writeFileSync(`${folder}/mutant.mjs`, text)
  const { status, error } = spawnSync(process.execPath, [`${folder}/mutant.mjs`], { timeout: 90_000 })
  if (error !== undefined) console.log('A mutant did not end, and counts as killed.')
  return status === 0
}
if (!passes(code)) throw new Error(`The tests fail without a mutation. To see why, run ${folder}/mutant.mjs.`)

const random = seedrandom(process.argv[2] ?? '1')
const total = mutations.length
const chosen = Array.from({ length: MUTANTS }, () => mutations.splice(Math.floor(random() * mutations.length), 1)[0])
const survivors = chosen.filter(([start, end, text]) => passes(code.slice(0, start) + text + code.slice(end)))
for (const [start, end, text] of survivors)
  console.log(`survived in ${fileAt(start)}: ${code.slice(start, end)}  ->  ${text}`)
const killed = MUTANTS - survivors.length
console.log(`${killed} of ${MUTANTS} mutants were killed, chosen from ${total}.`)
process.exitCode = killed < MIN_KILLED ? 1 : 0
