/** The dictionary's sequential specification, for linearizability checks. */
export { foundDictionary as dictionaryModel } from '../../checks/models/found-dictionary.ts'
