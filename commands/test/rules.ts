/** Reads the options that findings offer, such as `ignore`, from a file that the project may have. */
import { existsSync, readFileSync } from 'node:fs'
import { UsageError } from '../../explore/usage-error.ts'
import { withAccepted } from '../../service-checks/search/baseline.ts'
import { OPERATIONS_FIELDS } from '../../service-checks/search/options.ts'
import { aFlag, aText, listOf, mustPass, record } from '../../sim/validation/checked.ts'
import { RULE_NAMES, type SuiteRules } from '../../service-checks/in-suite/check/options.ts'
import type { TestOptions } from './test-options.ts'

export const RULES_FILE = 'petrel-test.json'

const RULES = record({
  optional: {
    ...Object.fromEntries(RULE_NAMES.map((name) => [name, OPERATIONS_FIELDS.optional[name]!])),
    exclude: listOf(aText),
    retryable: listOf(aText),
    timersRepair: aFlag,
  },
})

function readRules(): SuiteRules {
  if (!existsSync(RULES_FILE)) return {}
  let rules: unknown
  try {
    rules = JSON.parse(readFileSync(RULES_FILE, 'utf8').replace(/^\uFEFF/, ''))
  } catch (cause) {
    throw new UsageError('bad-option', `${RULES_FILE} is not JSON in UTF-8. Names and strings need double quotes.`, {
      cause,
    })
  }
  mustPass(RULES, rules, 'bad-option', RULES_FILE)
  return rules as SuiteRules
}

/** The baseline lists the check under the file `definedIn`. */
export function rulesFor({ route, exclude = [], name, failOn }: TestOptions, definedIn: string): SuiteRules {
  const rules = { ...readRules(), ...(failOn && { failOn }) }
  return withAccepted({ ...rules, routes: route, exclude: [...(rules.exclude ?? []), ...exclude] }, name, definedIn)
}
