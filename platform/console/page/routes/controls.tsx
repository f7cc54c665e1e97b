import { useId } from 'preact/hooks';
import { emptyDraft, isEmpty, type Draft, type Field, type Member } from './fields.ts';

interface Props<Kind extends Field['kind'] = Field['kind']> extends Member {
  field: Field & { kind: Kind };
  draft: Draft;
  change(draft: Draft): void;
}

/**
 * The form controls for an object's properties.
 * @param required whether the object is required; if not, all may stay empty.
 */
export function Members({ field, required, draft, change }: Props<'object'>) {
  const drafts = draft as Draft[];
  return (
    <>
      {field.members.map((member, at) => (
        <Control
          key={member.name}
          {...member}
          required={member.required && (required || !isEmpty(draft))}
          draft={drafts[at] ?? ''}
          change={(next) => change(drafts.with(at, next))}
        />
      ))}
    </>
  );
}

export function Control(props: Props) {
  const { name, required, field } = props;
  const id = useId();
  const optional = (!required || field.nullable) && <small class="quiet"> optional</small>;
  const hint = field.hint && <small id={`${id}-hint`}>{field.hint}</small>;
  if (field.kind === 'object' || field.kind === 'list')
    return (
      <fieldset class="group">
        <legend>
          {name}
          {optional}
        </legend>
        {hint}
        {field.kind === 'object' ? (
          <Members {...props} required={!optional} field={field} />
        ) : (
          <Items {...props} field={field} />
        )}
      </fieldset>
    );
  return (
    <div class={`field ${field.kind}`}>
      <span>
        <label for={id}>{name}</label>
        {optional}
      </span>
      <Input {...props} required={!optional} id={id} />
      {hint}
    </div>
  );
}

function Items({ name, field, draft, change }: Props<'list'>) {
  const drafts = draft as Draft[];
  return (
    <>
      {drafts.map((each, at) => (
        <div class="item" key={at}>
          <Control
            name={`${name} ${at + 1}`}
            required
            field={field.item}
            draft={each}
            change={(next) => change(drafts.with(at, next))}
          />
          <button type="button" aria-label={`Remove ${name} ${at + 1}`} onClick={() => change(drafts.toSpliced(at, 1))}>
            Remove
          </button>
        </div>
      ))}
      <div class="item">
        <button type="button" onClick={() => change([...drafts, emptyDraft(field.item)])}>
          Add to {name}
        </button>
      </div>
    </>
  );
}

function Input({ id, required, field, draft, change }: Props & { id: string }) {
  const shared = {
    id,
    required,
    value: draft as string,
    'aria-describedby': field.hint && `${id}-hint`,
    onInput: (event: { currentTarget: { value: string } }) => change(event.currentTarget.value),
  };
  if (field.kind === 'choice')
    return (
      <select {...shared}>
        <option value="" />
        {field.choices.map((choice, at) => (
          <option key={at} value={at}>
            {String(choice)}
          </option>
        ))}
      </select>
    );
  const placeholder = 'example' in field ? field.example : undefined;
  if (field.kind === 'json')
    return <textarea {...shared} rows={6} spellcheck={false} placeholder={placeholder || 'JSON'} />;
  return field.kind === 'number' ? (
    <input {...shared} type="number" step="any" placeholder={placeholder} />
  ) : (
    <input {...shared} placeholder={placeholder} autocomplete="off" spellcheck={false} />
  );
}
