/** The start of a function whose parameters have no default value, no rest and no comment, up to their end. */
const PLAIN_PARAMETERS = /^(?:[\w$]+\s*=>|[\w$\s]*\([\w$\s,:{}[\]]*\))/
/** Ways to get at further arguments. A bound function or a proxy shows only `[native code]`. */
const HIDDEN_ARGUMENTS = /\barguments\b|\beval\b|\[native code\]/

/** False only if the source of a function proves that it cannot read its argument with this index. */
export function mayReadArgument(callback: (...given: never[]) => unknown, index: number): boolean {
  const source = Function.prototype.toString.call(callback)
  return callback.length > index || !PLAIN_PARAMETERS.test(source) || HIDDEN_ARGUMENTS.test(source)
}
