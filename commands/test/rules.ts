/** Reads the options that findings offer, such as `ignore`, from a file that the project may have. */
import { existsSync, readFileSync } from 'node:fs'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { withAccepted } from '../../service-checks/search/baseline.ts'
import { OPERATIONS_FIELDS } from '../../service-checks/search/options.ts'
import { aFlag, aText, listOf, mustPass, record } from '../../sim/validation/checked.ts'
import { RULE_NAMES, type SuiteRules } from '../../service-checks/in-suite/check/options.ts'
import type { TestOptions } from './test-options.ts'
import { decodeInput } from '../../sim/encoding/text.ts'

export const RULES_FILE = 'petrel-test.json'

const RULES = record({
  optional: {
    ...Object.fromEntries(RULE_NAMES.map((name) => [name, OPERATIONS_FIELDS.optional[name]!])),
    exclude: listOf(aText),
    retryable: listOf(aText),
    timersRepair: aFlag,
  },
})

/** Matches comments, trailing commas and single quotes in JSON. Strings match first, so their contents are skipped. */
const COMMON_MISTAKE = /"(?:[^"\\]|\\.)*"|(?<mistake>\/[/*]|,(?=\s*[\]}])|')/g

/** Returns the line of a JSON syntax error, with advice. V8 gives the position of only some errors. */
function explainSyntaxError(text: string, { message }: Error): string {
  const mistake = [...text.matchAll(COMMON_MISTAKE)].find(({ groups }) => groups!['mistake'] !== undefined)
  const position = mistake?.index ?? /at position (\d+)/.exec(message)?.[1]
  const place = position === undefined ? '' : ` (line ${text.slice(0, Number(position)).split('\n').length})`
  return `${place}. JSON has no comments or trailing commas. Names and strings need double quotes.`
}

function readRules(): SuiteRules {
  if (!existsSync(RULES_FILE)) return {}
  const text = decodeInput(readFileSync(RULES_FILE), RULES_FILE)
  let rules: unknown
  try {
    rules = JSON.parse(text)
  } catch (cause) {
    throw new UsageError(
      'bad-option',
      `${RULES_FILE} is not JSON in UTF-8${explainSyntaxError(text, cause as Error)}`,
      { cause },
    )
  }
  mustPass(RULES, rules, 'bad-option', RULES_FILE)
  return rules as SuiteRules
}

/** The baseline lists the check under the file `definedIn`. */
export function rulesFor(
  { route, exclude = [], name, failOn, trials, shard, thorough, finding }: TestOptions,
  definedIn: string,
): SuiteRules {
  const rules = { ...readRules(), ...(failOn && { failOn }) }
  return withAccepted(
    {
      ...rules,
      trials,
      shard,
      isThorough: thorough,
      isReplay: finding !== undefined,
      routes: route,
      exclude: [...(rules.exclude ?? []), ...exclude],
    },
    name,
    definedIn,
  )
}
