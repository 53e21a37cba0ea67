import type { TableLook } from "../cluster-look.ts";
import { Card, Table } from "../parts.tsx";

export function TextTable({ title, columns, rows, aside = "" }: TableLook & { title: string }) {
  if (rows.length === 0 && aside === "") return null;
  return (
    <Card title={title} aside={aside}>
      <Table words={[...columns]}>
        {rows.map((cells) => (
          <tr key={`${cells[0]} ${cells[1]}`}>
            {columns.map((column, index) => (
              <td key={column}>{cells[index]}</td>
            ))}
          </tr>
        ))}
      </Table>
    </Card>
  );
}
