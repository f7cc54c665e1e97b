/** The parts of OpenAPI 3.1 that the platform writes and reads. */
export interface OpenApiDocument {
  openapi: '3.1.0';
  info: OpenApiInfo;
  tags?: { name: string }[];
  paths: Record<string, Record<string, Operation>>;
  components: { schemas: Record<string, JsonSchema>; securitySchemes: Record<string, object> };
  /** The gateway's routes whose services have not sent it their document, as while they are down. */
  'x-undescribed-routes'?: { method: string; path: string; idempotent: boolean }[];
}

export interface OpenApiInfo {
  title: string;
  version: string;
  description?: string;
}

export interface Operation {
  operationId: string;
  summary: string;
  tags: string[];
  /** Who the operation is for. The gateway offers only public operations. */
  'x-audience': 'public' | 'internal';
  /** The field that names the aggregate or saga. The order of requests matters only if they agree in this field. */
  'x-id-field'?: string;
  /** Set if a request without that field gets a fixed id or that of its caller, and no generated one. */
  'x-implies-id'?: boolean;
  security: Record<string, string[]>[];
  parameters: Parameter[];
  requestBody?: { description?: string; required: boolean; content: Record<string, MediaTypeObject> };
  responses: Record<string, ResponseObject>;
}

export interface Parameter {
  name: string;
  in: 'path' | 'query' | 'header';
  required: boolean;
  description?: string;
  style?: 'deepObject';
  explode?: true;
  /** A parameter that is sent as JSON has `content` instead. */
  schema?: JsonSchema;
  content?: { 'application/json': MediaTypeObject };
}
export interface MediaTypeObject {
  schema: JsonSchema;
  examples?: Record<string, { summary?: string; value: unknown }>;
}
export interface ResponseObject {
  description: string;
  headers?: Record<string, { description: string; schema: JsonSchema }>;
  content?: Record<string, MediaTypeObject>;
}

/** A schema in JSON Schema 2020-12. */
export type JsonSchema = Record<string, unknown>;
