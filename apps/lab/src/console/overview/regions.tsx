import type { RegionsLook } from "../cluster-look.ts";
import { Card, Table } from "../parts.tsx";

export function Regions({ regions: { columns, rows } }: { regions: RegionsLook }) {
  if (rows.length === 0) return null;
  return (
    <Card title="Regions">
      <Table words={[...columns]}>
        {rows.map((cells) => (
          <tr key={cells[0]}>
            {columns.map((column, index) => (
              <td key={column}>{cells[index]}</td>
            ))}
          </tr>
        ))}
      </Table>
    </Card>
  );
}
