import type { XmlElement } from './xml.ts'

/** The elements and attributes allowed by the schema of Jenkins' xUnit plugin (junit-10.xsd). */
const ELEMENTS: Readonly<
  Record<string, { readonly required: readonly string[]; readonly optional: readonly string[]; readonly in: string }>
> = {
  testsuites: { in: '', required: [], optional: ['name', 'time', 'tests', 'failures', 'errors'] },
  testsuite: { in: 'testsuites', required: ['name', 'tests', 'failures', 'errors'], optional: ['time', 'skipped'] },
  testcase: { in: 'testsuite', required: ['name'], optional: ['time', 'classname', 'group'] },
  failure: { in: 'testcase', required: [], optional: ['type', 'message'] },
  error: { in: 'testcase', required: [], optional: ['type', 'message'] },
  skipped: { in: 'testcase', required: [], optional: ['type', 'message'] },
}

/** Returns a message for each schema violation in a document. */
export function schemaFindings({ name, attributes, children }: XmlElement, parent = ''): readonly string[] {
  const rule = ELEMENTS[name]
  if (rule === undefined || rule.in !== parent) return [`${name} may not stand in ${parent || 'the document'}`]
  const given = Object.keys(attributes)
  return [
    ...given
      .filter((attribute) => ![...rule.required, ...rule.optional].includes(attribute))
      .map((attribute) => `${name} may not have ${attribute}`),
    ...rule.required.filter((attribute) => !given.includes(attribute)).map((attribute) => `${name} lacks ${attribute}`),
    ...children.flatMap((child) => schemaFindings(child, name)),
  ]
}
