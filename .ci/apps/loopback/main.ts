import { inject } from '@loopback/core'
import { DefaultCrudRepository, Entity, juggler, model, property } from '@loopback/repository'
import { RestApplication } from '@loopback/rest'
import { defineCrudRestController } from '@loopback/rest-crud'

@model()
class Note extends Entity {
  @property({ id: true, generated: true }) id?: number
  @property() name?: string
}

const db = new juggler.DataSource({ connector: 'mysql', host: 'db', user: 'root', database: 'test' })
const app = new RestApplication({ rest: { port: 3000 } })
const Notes = defineCrudRestController(Note, { basePath: '/notes' })
app.bind('notes').to(new DefaultCrudRepository(Note, db))
inject('notes')(Notes, undefined, 0)
app.controller(Notes)
void db.autoupdate().then(() => app.start())
